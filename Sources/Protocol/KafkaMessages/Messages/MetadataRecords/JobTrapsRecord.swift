// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct JobTrapsRecord: TypedMessage {
    package static var recordType: Int16 { 10004 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topicId: Uuid = .zero
    package var traps: [Traps] = []

    package init() {}

    package init(topicId: Uuid = .zero, traps: [Traps] = []) {
        self.topicId = topicId
        self.traps = traps
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topicId = reader.uuid()
        traps = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(topicId)
        writer.structs(traps, true, version)
        writer.noTags(true)
    }

    /// What one of `traps` holds.
    package struct Traps: Fields {
        package var job: String = ""
        package var version: String = ""
        package var nodeId: Int32 = 0
        package var timeMs: Int64 = 0

        package init() {}

        package init(job: String = "", version: String = "", nodeId: Int32 = 0, timeMs: Int64 = 0) {
            self.job = job
            self.version = version
            self.nodeId = nodeId
            self.timeMs = timeMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            job = reader.string(true)
            self.version = reader.string(true)
            nodeId = reader.int32()
            timeMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(job, true)
            writer.string(self.version, true)
            writer.int32(nodeId)
            writer.int64(timeMs)
            writer.noTags(true)
        }
    }
}
