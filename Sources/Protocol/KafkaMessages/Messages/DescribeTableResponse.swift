// swift-format-ignore-file
// Written by MessageCompiler from Schema/10070_DescribeTable.txt.
package import Bytes

/// The response of DescribeTable.
package struct DescribeTableResponse: ResponseMessage {
    package static var apiKey: Int16 { 10070 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var apiUrl: String = ""
    package var partitions: [Partitions] = []
    package var errorMessage: String? = nil
    package var deletionsRevision: Int64 = 0
    package var deletions: [UInt8] = []

    package init() {}

    package init(errorCode: Int16 = 0, apiUrl: String = "", partitions: [Partitions] = [], errorMessage: String? = nil, deletionsRevision: Int64 = 0, deletions: [UInt8] = []) {
        self.errorCode = errorCode
        self.apiUrl = apiUrl
        self.partitions = partitions
        self.errorMessage = errorMessage
        self.deletionsRevision = deletionsRevision
        self.deletions = deletions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        apiUrl = reader.string(true)
        partitions = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: errorMessage = reader.optionalString(true, nullable: true)
            case 1: deletionsRevision = reader.int64()
            case 2: deletions = reader.bytes(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.string(apiUrl, true)
        writer.structs(partitions, true, version)
        var tags = writer.tags()
        if errorMessage != nil {
            writer.begin(0, &tags)
            writer.optionalString(errorMessage, true, nullable: true)
            writer.end(&tags)
        }
        if deletionsRevision != 0 {
            writer.begin(1, &tags)
            writer.int64(deletionsRevision)
            writer.end(&tags)
        }
        if !deletions.isEmpty {
            writer.begin(2, &tags)
            writer.bytes(deletions, true)
            writer.end(&tags)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var compactedOffset: Int64 = 0
        package var sizeBytes: Int64 = 0
        package var purgedOffset: Int64 = 0
        package var cleanedInTier: Int64 = 0
        package var writtenEnd: Int64 = -1
        package var undecided: [Undecided] = []

        package init() {}

        package init(index: Int32 = 0, compactedOffset: Int64 = 0, sizeBytes: Int64 = 0, purgedOffset: Int64 = 0, cleanedInTier: Int64 = 0, writtenEnd: Int64 = -1, undecided: [Undecided] = []) {
            self.index = index
            self.compactedOffset = compactedOffset
            self.sizeBytes = sizeBytes
            self.purgedOffset = purgedOffset
            self.cleanedInTier = cleanedInTier
            self.writtenEnd = writtenEnd
            self.undecided = undecided
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            compactedOffset = reader.int64()
            sizeBytes = reader.int64()
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: purgedOffset = reader.int64()
                case 1: cleanedInTier = reader.int64()
                case 2: writtenEnd = reader.int64()
                case 3: undecided = reader.structs(true, version)
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int64(compactedOffset)
            writer.int64(sizeBytes)
            var tags = writer.tags()
            if purgedOffset != 0 {
                writer.begin(0, &tags)
                writer.int64(purgedOffset)
                writer.end(&tags)
            }
            if cleanedInTier != 0 {
                writer.begin(1, &tags)
                writer.int64(cleanedInTier)
                writer.end(&tags)
            }
            if writtenEnd != -1 {
                writer.begin(2, &tags)
                writer.int64(writtenEnd)
                writer.end(&tags)
            }
            if !undecided.isEmpty {
                writer.begin(3, &tags)
                writer.structs(undecided, true, version)
                writer.end(&tags)
            }
        }

        /// What one of `undecided` holds.
        package struct Undecided: Fields {
            package var producerId: Int64 = 0
            package var firstOffset: Int64 = 0

            package init() {}

            package init(producerId: Int64 = 0, firstOffset: Int64 = 0) {
                self.producerId = producerId
                self.firstOffset = firstOffset
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                producerId = reader.int64()
                firstOffset = reader.int64()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int64(producerId)
                writer.int64(firstOffset)
                writer.noTags(true)
            }
        }
    }
}
