// swift-format-ignore-file
// Written by MessageCompiler from Schema/10062_DescribeBalance.txt.
package import Bytes

/// The response of DescribeBalance.
package struct DescribeBalanceResponse: ResponseMessage {
    package static var apiKey: Int16 { 10062 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var state: String = ""
    package var detail: String = ""
    package var hasPlan: Bool = false
    package var steps: [Steps] = []

    package init() {}

    package init(errorCode: Int16 = 0, state: String = "", detail: String = "", hasPlan: Bool = false, steps: [Steps] = []) {
        self.errorCode = errorCode
        self.state = state
        self.detail = detail
        self.hasPlan = hasPlan
        self.steps = steps
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        state = reader.string(true)
        detail = reader.string(true)
        hasPlan = reader.bool()
        steps = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.string(state, true)
        writer.string(detail, true)
        writer.bool(hasPlan)
        writer.structs(steps, true, version)
        writer.noTags(true)
    }

    /// What one of `steps` holds.
    package struct Steps: Fields {
        package var topicId: Uuid = .zero
        package var partition: Int32 = 0
        package var replicas: [Int32] = []
        package var newReplicas: [Int32] = []
        package var sizeBytes: Int64 = 0

        package init() {}

        package init(topicId: Uuid = .zero, partition: Int32 = 0, replicas: [Int32] = [], newReplicas: [Int32] = [], sizeBytes: Int64 = 0) {
            self.topicId = topicId
            self.partition = partition
            self.replicas = replicas
            self.newReplicas = newReplicas
            self.sizeBytes = sizeBytes
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partition = reader.int32()
            replicas = reader.int32s(true)
            newReplicas = reader.int32s(true)
            sizeBytes = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partition)
            writer.int32s(replicas, true)
            writer.int32s(newReplicas, true)
            writer.int64(sizeBytes)
            writer.noTags(true)
        }
    }
}
