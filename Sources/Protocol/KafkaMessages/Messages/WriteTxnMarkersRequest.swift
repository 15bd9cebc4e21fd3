// swift-format-ignore-file
// Written by MessageCompiler from Schema/027_WriteTxnMarkers.txt.
package import Bytes

/// The request of WriteTxnMarkers.
package struct WriteTxnMarkersRequest: RequestMessage {
    package typealias Response = WriteTxnMarkersResponse
    package static var apiKey: Int16 { 27 }
    package static var versions: ClosedRange<Int16> { 1...2 }
    package static var flexibleFrom: Int16 { 1 }

    package var markers: [Markers] = []

    package init() {}

    package init(markers: [Markers] = []) {
        self.markers = markers
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        markers = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(markers, true, version)
        writer.noTags(true)
    }

    /// What one of `markers` holds.
    package struct Markers: Fields {
        package var producerId: Int64 = 0
        package var producerEpoch: Int16 = 0
        package var transactionResult: Bool = false
        package var topics: [Topics] = []
        package var coordinatorEpoch: Int32 = 0
        /// In versions 2+.
        package var transactionVersion: Int8 = 0
        package var decidedAt: Int64 = -1

        package init() {}

        package init(producerId: Int64 = 0, producerEpoch: Int16 = 0, transactionResult: Bool = false, topics: [Topics] = [], coordinatorEpoch: Int32 = 0, transactionVersion: Int8 = 0, decidedAt: Int64 = -1) {
            self.producerId = producerId
            self.producerEpoch = producerEpoch
            self.transactionResult = transactionResult
            self.topics = topics
            self.coordinatorEpoch = coordinatorEpoch
            self.transactionVersion = transactionVersion
            self.decidedAt = decidedAt
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            producerId = reader.int64()
            producerEpoch = reader.int16()
            transactionResult = reader.bool()
            topics = reader.structs(true, version)
            coordinatorEpoch = reader.int32()
            if version >= 2 {
                transactionVersion = reader.int8()
            }
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10000: decidedAt = reader.int64()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int64(producerId)
            writer.int16(producerEpoch)
            writer.bool(transactionResult)
            writer.structs(topics, true, version)
            writer.int32(coordinatorEpoch)
            if version >= 2 {
                writer.int8(transactionVersion)
            }
            var tags = writer.tags()
            if decidedAt != -1 {
                writer.begin(10000, &tags)
                writer.int64(decidedAt)
                writer.end(&tags)
            }
        }

        /// What one of `topics` holds.
        package struct Topics: Fields {
            package var name: String = ""
            package var partitionIndexes: [Int32] = []
            package var topicId: Uuid = .zero
            package var leaderEpochs: [Int32] = []

            package init() {}

            package init(name: String = "", partitionIndexes: [Int32] = [], topicId: Uuid = .zero, leaderEpochs: [Int32] = []) {
                self.name = name
                self.partitionIndexes = partitionIndexes
                self.topicId = topicId
                self.leaderEpochs = leaderEpochs
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                name = reader.string(true)
                partitionIndexes = reader.int32s(true)
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: topicId = reader.uuid()
                    case 10001: leaderEpochs = reader.int32s(true)
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(name, true)
                writer.int32s(partitionIndexes, true)
                var tags = writer.tags()
                if !topicId.isZero {
                    writer.begin(10000, &tags)
                    writer.uuid(topicId)
                    writer.end(&tags)
                }
                if !leaderEpochs.isEmpty {
                    writer.begin(10001, &tags)
                    writer.int32s(leaderEpochs, true)
                    writer.end(&tags)
                }
            }
        }
    }
}
