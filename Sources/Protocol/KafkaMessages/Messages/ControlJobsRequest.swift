// swift-format-ignore-file
// Written by MessageCompiler from Schema/10079_ControlJobs.txt.
package import Bytes

/// The request of ControlJobs.
package struct ControlJobsRequest: RequestMessage {
    package typealias Response = ControlJobsResponse
    package static var apiKey: Int16 { 10079 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var traps: [Traps] = []
    package var resumedTopic: String? = nil
    package var validateOnly: Bool = false

    package init() {}

    package init(traps: [Traps] = [], resumedTopic: String? = nil, validateOnly: Bool = false) {
        self.traps = traps
        self.resumedTopic = resumedTopic
        self.validateOnly = validateOnly
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        traps = reader.structs(true, version)
        resumedTopic = reader.optionalString(true, nullable: true)
        validateOnly = reader.bool()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(traps, true, version)
        writer.optionalString(resumedTopic, true, nullable: true)
        writer.bool(validateOnly)
        writer.noTags(true)
    }

    /// What one of `traps` holds.
    package struct Traps: Fields {
        package var topicId: Uuid = .zero
        package var job: String = ""
        package var version: String = ""
        package var nodeId: Int32 = 0
        package var timeMs: Int64 = 0

        package init() {}

        package init(topicId: Uuid = .zero, job: String = "", version: String = "", nodeId: Int32 = 0, timeMs: Int64 = 0) {
            self.topicId = topicId
            self.job = job
            self.version = version
            self.nodeId = nodeId
            self.timeMs = timeMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            job = reader.string(true)
            self.version = reader.string(true)
            nodeId = reader.int32()
            timeMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.string(job, true)
            writer.string(self.version, true)
            writer.int32(nodeId)
            writer.int64(timeMs)
            writer.noTags(true)
        }
    }
}
