// swift-format-ignore-file
// Written by MessageCompiler from Schema/10061_ReportLoad.txt.
package import Bytes

/// The request of ReportLoad.
package struct ReportLoadRequest: RequestMessage {
    package typealias Response = ReportLoadResponse
    package static var apiKey: Int16 { 10061 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = 0
    package var isLast: Bool = false
    package var capacityBytes: Int64 = 0
    package var roomBytes: Int64 = 0
    package var replicas: [Replicas] = []

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = 0, isLast: Bool = false, capacityBytes: Int64 = 0, roomBytes: Int64 = 0, replicas: [Replicas] = []) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.isLast = isLast
        self.capacityBytes = capacityBytes
        self.roomBytes = roomBytes
        self.replicas = replicas
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        isLast = reader.bool()
        capacityBytes = reader.int64()
        roomBytes = reader.int64()
        replicas = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.bool(isLast)
        writer.int64(capacityBytes)
        writer.int64(roomBytes)
        writer.structs(replicas, true, version)
        writer.noTags(true)
    }

    /// What one of `replicas` holds.
    package struct Replicas: Fields {
        package var topicId: Uuid = .zero
        package var partition: Int32 = 0
        package var sizeBytes: Int64 = -1
        package var writtenBytes: Int64 = 0
        package var elapsedMs: Int64 = 0
        package var traffic: Int64 = 0
        package var peakBytes: Int64 = 0
        package var measuredMs: Int64 = 0

        package init() {}

        package init(topicId: Uuid = .zero, partition: Int32 = 0, sizeBytes: Int64 = -1, writtenBytes: Int64 = 0, elapsedMs: Int64 = 0, traffic: Int64 = 0, peakBytes: Int64 = 0, measuredMs: Int64 = 0) {
            self.topicId = topicId
            self.partition = partition
            self.sizeBytes = sizeBytes
            self.writtenBytes = writtenBytes
            self.elapsedMs = elapsedMs
            self.traffic = traffic
            self.peakBytes = peakBytes
            self.measuredMs = measuredMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partition = reader.int32()
            sizeBytes = reader.int64()
            writtenBytes = reader.int64()
            elapsedMs = reader.int64()
            traffic = reader.int64()
            peakBytes = reader.int64()
            measuredMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partition)
            writer.int64(sizeBytes)
            writer.int64(writtenBytes)
            writer.int64(elapsedMs)
            writer.int64(traffic)
            writer.int64(peakBytes)
            writer.int64(measuredMs)
            writer.noTags(true)
        }
    }
}
