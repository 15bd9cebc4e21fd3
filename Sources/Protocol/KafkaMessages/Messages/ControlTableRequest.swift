// swift-format-ignore-file
// Written by MessageCompiler from Schema/10075_ControlTable.txt.
package import Bytes

/// The request of ControlTable.
package struct ControlTableRequest: RequestMessage {
    package typealias Response = ControlTableResponse
    package static var apiKey: Int16 { 10075 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topic: String = ""
    package var topicId: Uuid = .zero
    package var action: Int8 = 0
    package var partitionCount: Int32 = 0
    package var validateOnly: Bool = false
    package var reports: [Reports] = []
    package var skipped: [Skipped] = []
    package var keepsMovedKeys: Bool = false

    package init() {}

    package init(topic: String = "", topicId: Uuid = .zero, action: Int8 = 0, partitionCount: Int32 = 0, validateOnly: Bool = false, reports: [Reports] = [], skipped: [Skipped] = [], keepsMovedKeys: Bool = false) {
        self.topic = topic
        self.topicId = topicId
        self.action = action
        self.partitionCount = partitionCount
        self.validateOnly = validateOnly
        self.reports = reports
        self.skipped = skipped
        self.keepsMovedKeys = keepsMovedKeys
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topic = reader.string(true)
        topicId = reader.uuid()
        action = reader.int8()
        partitionCount = reader.int32()
        validateOnly = reader.bool()
        reports = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: skipped = reader.structs(true, version)
            case 1: keepsMovedKeys = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(topic, true)
        writer.uuid(topicId)
        writer.int8(action)
        writer.int32(partitionCount)
        writer.bool(validateOnly)
        writer.structs(reports, true, version)
        var tags = writer.tags()
        if !skipped.isEmpty {
            writer.begin(0, &tags)
            writer.structs(skipped, true, version)
            writer.end(&tags)
        }
        if keepsMovedKeys {
            writer.begin(1, &tags)
            writer.bool(keepsMovedKeys)
            writer.end(&tags)
        }
    }

    /// What one of `reports` holds.
    package struct Reports: Fields {
        package var index: Int32 = 0
        package var leaderEpoch: Int32 = 0
        package var committedEnd: Int64 = 0
        package var sourceEpoch: Int32 = 0
        package var sourceEnd: Int64 = 0
        package var round: Int64 = 0
        package var isQuiet: Bool = false
        package var isReady: Bool = false
        package var isSettled: Bool = false
        package var isStopped: Bool = false
        package var problem: String? = nil

        package init() {}

        package init(index: Int32 = 0, leaderEpoch: Int32 = 0, committedEnd: Int64 = 0, sourceEpoch: Int32 = 0, sourceEnd: Int64 = 0, round: Int64 = 0, isQuiet: Bool = false, isReady: Bool = false, isSettled: Bool = false, isStopped: Bool = false, problem: String? = nil) {
            self.index = index
            self.leaderEpoch = leaderEpoch
            self.committedEnd = committedEnd
            self.sourceEpoch = sourceEpoch
            self.sourceEnd = sourceEnd
            self.round = round
            self.isQuiet = isQuiet
            self.isReady = isReady
            self.isSettled = isSettled
            self.isStopped = isStopped
            self.problem = problem
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            leaderEpoch = reader.int32()
            committedEnd = reader.int64()
            sourceEpoch = reader.int32()
            sourceEnd = reader.int64()
            round = reader.int64()
            isQuiet = reader.bool()
            isReady = reader.bool()
            isSettled = reader.bool()
            isStopped = reader.bool()
            problem = reader.optionalString(true, nullable: true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int32(leaderEpoch)
            writer.int64(committedEnd)
            writer.int32(sourceEpoch)
            writer.int64(sourceEnd)
            writer.int64(round)
            writer.bool(isQuiet)
            writer.bool(isReady)
            writer.bool(isSettled)
            writer.bool(isStopped)
            writer.optionalString(problem, true, nullable: true)
            writer.noTags(true)
        }
    }

    /// What one of `skipped` holds.
    package struct Skipped: Fields {
        package var index: Int32 = 0
        package var changes: String = ""

        package init() {}

        package init(index: Int32 = 0, changes: String = "") {
            self.index = index
            self.changes = changes
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            changes = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.string(changes, true)
            writer.noTags(true)
        }
    }
}
