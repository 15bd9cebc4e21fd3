// swift-format-ignore-file
// Written by MessageCompiler from Schema/10067_AskLake.txt.
package import Bytes

/// The response of AskLake.
package struct AskLakeResponse: ResponseMessage {
    package static var apiKey: Int16 { 10067 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var partitions: [Partitions] = []
    package var files: [UInt8] = []
    package var neededSchemas: [String] = []
    package var badRecords: Int64 = 0
    package var tables: [Tables] = []
    package var findings: Findings = Findings()
    package var removedFiles: [UInt8] = []
    package var deletions: [Deletions] = []
    package var sourceLayouts: [UInt8] = []
    package var truncatedEnd: Int64 = 0
    package var lacksDefaults: Bool = false
    package var clockMs: Int64 = 0

    package init() {}

    package init(errorCode: Int16 = 0, errorMessage: String? = nil, partitions: [Partitions] = [], files: [UInt8] = [], neededSchemas: [String] = [], badRecords: Int64 = 0, tables: [Tables] = [], findings: Findings = Findings(), removedFiles: [UInt8] = [], deletions: [Deletions] = [], sourceLayouts: [UInt8] = [], truncatedEnd: Int64 = 0, lacksDefaults: Bool = false, clockMs: Int64 = 0) {
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.partitions = partitions
        self.files = files
        self.neededSchemas = neededSchemas
        self.badRecords = badRecords
        self.tables = tables
        self.findings = findings
        self.removedFiles = removedFiles
        self.deletions = deletions
        self.sourceLayouts = sourceLayouts
        self.truncatedEnd = truncatedEnd
        self.lacksDefaults = lacksDefaults
        self.clockMs = clockMs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        partitions = reader.structs(true, version)
        files = reader.bytes(true)
        neededSchemas = reader.strings(true)
        badRecords = reader.int64()
        tables = reader.structs(true, version)
        findings = Findings(fieldsFrom: &reader, version: version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: removedFiles = reader.bytes(true)
            case 1: deletions = reader.structs(true, version)
            case 2: sourceLayouts = reader.bytes(true)
            case 3: truncatedEnd = reader.int64()
            case 4: lacksDefaults = reader.bool()
            case 5: clockMs = reader.int64()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.structs(partitions, true, version)
        writer.bytes(files, true)
        writer.strings(neededSchemas, true)
        writer.int64(badRecords)
        writer.structs(tables, true, version)
        findings.encode(to: &writer, version: version)
        var tags = writer.tags()
        if !removedFiles.isEmpty {
            writer.begin(0, &tags)
            writer.bytes(removedFiles, true)
            writer.end(&tags)
        }
        if !deletions.isEmpty {
            writer.begin(1, &tags)
            writer.structs(deletions, true, version)
            writer.end(&tags)
        }
        if !sourceLayouts.isEmpty {
            writer.begin(2, &tags)
            writer.bytes(sourceLayouts, true)
            writer.end(&tags)
        }
        if truncatedEnd != 0 {
            writer.begin(3, &tags)
            writer.int64(truncatedEnd)
            writer.end(&tags)
        }
        if lacksDefaults {
            writer.begin(4, &tags)
            writer.bool(lacksDefaults)
            writer.end(&tags)
        }
        if clockMs != 0 {
            writer.begin(5, &tags)
            writer.int64(clockMs)
            writer.end(&tags)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var errorCode: Int16 = 0
        package var problem: String? = nil
        package var startOffset: Int64 = 0
        package var nextOffset: Int64 = 0
        package var lastEpoch: Int32 = 0
        package var endOffset: Int64 = 0
        package var isAtEnd: Bool = false
        package var gapStart: Int64 = 0
        package var gapEnd: Int64 = 0
        package var runs: [Int64] = []
        package var epochEnds: String = ""
        package var closing: Int64 = -1
        package var compactedOffsets: Int64 = 0
        package var timesMs: [Int64] = []

        package init() {}

        package init(index: Int32 = 0, errorCode: Int16 = 0, problem: String? = nil, startOffset: Int64 = 0, nextOffset: Int64 = 0, lastEpoch: Int32 = 0, endOffset: Int64 = 0, isAtEnd: Bool = false, gapStart: Int64 = 0, gapEnd: Int64 = 0, runs: [Int64] = [], epochEnds: String = "", closing: Int64 = -1, compactedOffsets: Int64 = 0, timesMs: [Int64] = []) {
            self.index = index
            self.errorCode = errorCode
            self.problem = problem
            self.startOffset = startOffset
            self.nextOffset = nextOffset
            self.lastEpoch = lastEpoch
            self.endOffset = endOffset
            self.isAtEnd = isAtEnd
            self.gapStart = gapStart
            self.gapEnd = gapEnd
            self.runs = runs
            self.epochEnds = epochEnds
            self.closing = closing
            self.compactedOffsets = compactedOffsets
            self.timesMs = timesMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            errorCode = reader.int16()
            problem = reader.optionalString(true, nullable: true)
            startOffset = reader.int64()
            nextOffset = reader.int64()
            lastEpoch = reader.int32()
            endOffset = reader.int64()
            isAtEnd = reader.bool()
            gapStart = reader.int64()
            gapEnd = reader.int64()
            runs = reader.int64s(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: epochEnds = reader.string(true)
                case 1: closing = reader.int64()
                case 2: compactedOffsets = reader.int64()
                case 3: timesMs = reader.int64s(true)
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.errorCode(errorCode)
            writer.optionalString(problem, true, nullable: true)
            writer.int64(startOffset)
            writer.int64(nextOffset)
            writer.int32(lastEpoch)
            writer.int64(endOffset)
            writer.bool(isAtEnd)
            writer.int64(gapStart)
            writer.int64(gapEnd)
            writer.int64s(runs, true)
            var tags = writer.tags()
            if !epochEnds.isEmpty {
                writer.begin(0, &tags)
                writer.string(epochEnds, true)
                writer.end(&tags)
            }
            if closing != -1 {
                writer.begin(1, &tags)
                writer.int64(closing)
                writer.end(&tags)
            }
            if compactedOffsets != 0 {
                writer.begin(2, &tags)
                writer.int64(compactedOffsets)
                writer.end(&tags)
            }
            if !timesMs.isEmpty {
                writer.begin(3, &tags)
                writer.int64s(timesMs, true)
                writer.end(&tags)
            }
        }
    }

    /// What one of `tables` holds.
    package struct Tables: Fields {
        package var name: String = ""
        package var topic: String = ""
        package var state: String = ""
        package var location: String = ""
        package var formats: [String] = []
        package var version: Int64 = 0
        package var nextOffsets: [Int64] = []
        package var committer: Int32 = -1
        package var commitTimeMs: Int64 = -1
        package var rows: Int64 = -1
        package var files: Int64 = -1
        package var bytes: Int64 = -1
        package var snapshots: Int32 = -1
        package var badRecords: Int64 = -1
        package var lostOffsets: Int64 = -1
        package var lag: Int64 = -1
        package var lastError: String? = nil
        package var outsideName: String? = nil
        package var mode: String = ""
        package var filesWithoutDefaults: Int64 = -1
        package var splitFields: [SplitFields] = []
        package var maySplitKeys: Bool = false
        package var remarks: [String] = []
        package var mayBeShared: Bool = false
        package var hasErasures: Bool = false

        package init() {}

        package init(name: String = "", topic: String = "", state: String = "", location: String = "", formats: [String] = [], version: Int64 = 0, nextOffsets: [Int64] = [], committer: Int32 = -1, commitTimeMs: Int64 = -1, rows: Int64 = -1, files: Int64 = -1, bytes: Int64 = -1, snapshots: Int32 = -1, badRecords: Int64 = -1, lostOffsets: Int64 = -1, lag: Int64 = -1, lastError: String? = nil, outsideName: String? = nil, mode: String = "", filesWithoutDefaults: Int64 = -1, splitFields: [SplitFields] = [], maySplitKeys: Bool = false, remarks: [String] = [], mayBeShared: Bool = false, hasErasures: Bool = false) {
            self.name = name
            self.topic = topic
            self.state = state
            self.location = location
            self.formats = formats
            self.version = version
            self.nextOffsets = nextOffsets
            self.committer = committer
            self.commitTimeMs = commitTimeMs
            self.rows = rows
            self.files = files
            self.bytes = bytes
            self.snapshots = snapshots
            self.badRecords = badRecords
            self.lostOffsets = lostOffsets
            self.lag = lag
            self.lastError = lastError
            self.outsideName = outsideName
            self.mode = mode
            self.filesWithoutDefaults = filesWithoutDefaults
            self.splitFields = splitFields
            self.maySplitKeys = maySplitKeys
            self.remarks = remarks
            self.mayBeShared = mayBeShared
            self.hasErasures = hasErasures
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            topic = reader.string(true)
            state = reader.string(true)
            location = reader.string(true)
            formats = reader.strings(true)
            self.version = reader.int64()
            nextOffsets = reader.int64s(true)
            committer = reader.int32()
            commitTimeMs = reader.int64()
            rows = reader.int64()
            files = reader.int64()
            bytes = reader.int64()
            snapshots = reader.int32()
            badRecords = reader.int64()
            lostOffsets = reader.int64()
            lag = reader.int64()
            lastError = reader.optionalString(true, nullable: true)
            outsideName = reader.optionalString(true, nullable: true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: mode = reader.string(true)
                case 1: filesWithoutDefaults = reader.int64()
                case 2: splitFields = reader.structs(true, version)
                case 3: maySplitKeys = reader.bool()
                case 4: remarks = reader.strings(true)
                case 5: mayBeShared = reader.bool()
                case 6: hasErasures = reader.bool()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.string(topic, true)
            writer.string(state, true)
            writer.string(location, true)
            writer.strings(formats, true)
            writer.int64(self.version)
            writer.int64s(nextOffsets, true)
            writer.int32(committer)
            writer.int64(commitTimeMs)
            writer.int64(rows)
            writer.int64(files)
            writer.int64(bytes)
            writer.int32(snapshots)
            writer.int64(badRecords)
            writer.int64(lostOffsets)
            writer.int64(lag)
            writer.optionalString(lastError, true, nullable: true)
            writer.optionalString(outsideName, true, nullable: true)
            var tags = writer.tags()
            if !mode.isEmpty {
                writer.begin(0, &tags)
                writer.string(mode, true)
                writer.end(&tags)
            }
            if filesWithoutDefaults != -1 {
                writer.begin(1, &tags)
                writer.int64(filesWithoutDefaults)
                writer.end(&tags)
            }
            if !splitFields.isEmpty {
                writer.begin(2, &tags)
                writer.structs(splitFields, true, version)
                writer.end(&tags)
            }
            if maySplitKeys {
                writer.begin(3, &tags)
                writer.bool(maySplitKeys)
                writer.end(&tags)
            }
            if !remarks.isEmpty {
                writer.begin(4, &tags)
                writer.strings(remarks, true)
                writer.end(&tags)
            }
            if mayBeShared {
                writer.begin(5, &tags)
                writer.bool(mayBeShared)
                writer.end(&tags)
            }
            if hasErasures {
                writer.begin(6, &tags)
                writer.bool(hasErasures)
                writer.end(&tags)
            }
        }

        /// What one of `splitFields` holds.
        package struct SplitFields: Fields {
            package var columns: [String] = []
            package var reason: String = ""

            package init() {}

            package init(columns: [String] = [], reason: String = "") {
                self.columns = columns
                self.reason = reason
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                columns = reader.strings(true)
                reason = reader.string(true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.strings(columns, true)
                writer.string(reason, true)
                writer.noTags(true)
            }
        }
    }

    /// What `findings` holds.
    package struct Findings: Fields {
        package var files: Int64 = 0
        package var rows: Int64 = 0
        package var comparedRows: Int64 = 0
        package var repeatedRows: Int64 = 0
        package var earlyRows: Int64 = 0
        package var missingRows: Int64 = 0
        package var surplusRows: Int64 = 0
        package var problems: [String] = []
        package var deletedRows: Int64 = 0
        package var splitKeyCount: Int64 = 0
        package var splitKeys: [SplitKeys] = []
        package var sampledRows: Int64 = 0
        package var changedRows: Int64 = 0

        package init() {}

        package init(files: Int64 = 0, rows: Int64 = 0, comparedRows: Int64 = 0, repeatedRows: Int64 = 0, earlyRows: Int64 = 0, missingRows: Int64 = 0, surplusRows: Int64 = 0, problems: [String] = [], deletedRows: Int64 = 0, splitKeyCount: Int64 = 0, splitKeys: [SplitKeys] = [], sampledRows: Int64 = 0, changedRows: Int64 = 0) {
            self.files = files
            self.rows = rows
            self.comparedRows = comparedRows
            self.repeatedRows = repeatedRows
            self.earlyRows = earlyRows
            self.missingRows = missingRows
            self.surplusRows = surplusRows
            self.problems = problems
            self.deletedRows = deletedRows
            self.splitKeyCount = splitKeyCount
            self.splitKeys = splitKeys
            self.sampledRows = sampledRows
            self.changedRows = changedRows
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            files = reader.int64()
            rows = reader.int64()
            comparedRows = reader.int64()
            repeatedRows = reader.int64()
            earlyRows = reader.int64()
            missingRows = reader.int64()
            surplusRows = reader.int64()
            problems = reader.strings(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: deletedRows = reader.int64()
                case 1: splitKeyCount = reader.int64()
                case 2: splitKeys = reader.structs(true, version)
                case 3: sampledRows = reader.int64()
                case 4: changedRows = reader.int64()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int64(files)
            writer.int64(rows)
            writer.int64(comparedRows)
            writer.int64(repeatedRows)
            writer.int64(earlyRows)
            writer.int64(missingRows)
            writer.int64(surplusRows)
            writer.strings(problems, true)
            var tags = writer.tags()
            if deletedRows != 0 {
                writer.begin(0, &tags)
                writer.int64(deletedRows)
                writer.end(&tags)
            }
            if splitKeyCount != 0 {
                writer.begin(1, &tags)
                writer.int64(splitKeyCount)
                writer.end(&tags)
            }
            if !splitKeys.isEmpty {
                writer.begin(2, &tags)
                writer.structs(splitKeys, true, version)
                writer.end(&tags)
            }
            if sampledRows != 0 {
                writer.begin(3, &tags)
                writer.int64(sampledRows)
                writer.end(&tags)
            }
            if changedRows != 0 {
                writer.begin(4, &tags)
                writer.int64(changedRows)
                writer.end(&tags)
            }
        }

        /// What one of `splitKeys` holds.
        package struct SplitKeys: Fields {
            package var key: [UInt8] = []
            package var partition: Int32 = 0
            package var offset: Int64 = 0
            package var newerPartition: Int32 = 0

            package init() {}

            package init(key: [UInt8] = [], partition: Int32 = 0, offset: Int64 = 0, newerPartition: Int32 = 0) {
                self.key = key
                self.partition = partition
                self.offset = offset
                self.newerPartition = newerPartition
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                key = reader.bytes(true)
                partition = reader.int32()
                offset = reader.int64()
                newerPartition = reader.int32()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.bytes(key, true)
                writer.int32(partition)
                writer.int64(offset)
                writer.int32(newerPartition)
                writer.noTags(true)
            }
        }
    }

    /// What one of `deletions` holds.
    package struct Deletions: Fields {
        package var table: String = ""
        package var rows: Int64 = 0
        package var hiddenRows: Int64 = 0
        package var undecodedRows: Int64 = 0
        package var files: Int64 = 0
        package var purgeTimeMs: Int64 = -1
        package var problems: [String] = []

        package init() {}

        package init(table: String = "", rows: Int64 = 0, hiddenRows: Int64 = 0, undecodedRows: Int64 = 0, files: Int64 = 0, purgeTimeMs: Int64 = -1, problems: [String] = []) {
            self.table = table
            self.rows = rows
            self.hiddenRows = hiddenRows
            self.undecodedRows = undecodedRows
            self.files = files
            self.purgeTimeMs = purgeTimeMs
            self.problems = problems
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            table = reader.string(true)
            rows = reader.int64()
            hiddenRows = reader.int64()
            undecodedRows = reader.int64()
            files = reader.int64()
            purgeTimeMs = reader.int64()
            problems = reader.strings(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(table, true)
            writer.int64(rows)
            writer.int64(hiddenRows)
            writer.int64(undecodedRows)
            writer.int64(files)
            writer.int64(purgeTimeMs)
            writer.strings(problems, true)
            writer.noTags(true)
        }
    }
}
