// swift-format-ignore-file
// Written by MessageCompiler from Schema/056_AlterPartition.txt.
package import Bytes

/// The request of AlterPartition.
package struct AlterPartitionRequest: RequestMessage {
    package typealias Response = AlterPartitionResponse
    package static var apiKey: Int16 { 56 }
    package static var versions: ClosedRange<Int16> { 2...3 }
    package static var flexibleFrom: Int16 { 2 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = -1
    package var topics: [Topics] = []

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = -1, topics: [Topics] = []) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var topicId: Uuid = .zero
        package var partitions: [Partitions] = []

        package init() {}

        package init(topicId: Uuid = .zero, partitions: [Partitions] = []) {
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var leaderEpoch: Int32 = 0
            /// In versions 2.
            package var newIsr: [Int32] = []
            /// In versions 3+.
            package var newIsrWithEpochs: [NewIsrWithEpochs] = []
            package var leaderRecoveryState: Int8 = 0
            package var partitionEpoch: Int32 = 0
            package var tierPointer: [UInt8]? = nil
            package var hasLeaderAcks: Bool = false
            package var onlyRaisesEpoch: Bool = false

            package init() {}

            package init(partitionIndex: Int32 = 0, leaderEpoch: Int32 = 0, newIsr: [Int32] = [], newIsrWithEpochs: [NewIsrWithEpochs] = [], leaderRecoveryState: Int8 = 0, partitionEpoch: Int32 = 0, tierPointer: [UInt8]? = nil, hasLeaderAcks: Bool = false, onlyRaisesEpoch: Bool = false) {
                self.partitionIndex = partitionIndex
                self.leaderEpoch = leaderEpoch
                self.newIsr = newIsr
                self.newIsrWithEpochs = newIsrWithEpochs
                self.leaderRecoveryState = leaderRecoveryState
                self.partitionEpoch = partitionEpoch
                self.tierPointer = tierPointer
                self.hasLeaderAcks = hasLeaderAcks
                self.onlyRaisesEpoch = onlyRaisesEpoch
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                leaderEpoch = reader.int32()
                if version <= 2 {
                    newIsr = reader.int32s(true)
                }
                if version >= 3 {
                    newIsrWithEpochs = reader.structs(true, version)
                }
                leaderRecoveryState = reader.int8()
                partitionEpoch = reader.int32()
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: tierPointer = reader.optionalBytes(true, nullable: true)
                    case 10032: hasLeaderAcks = reader.bool()
                    case 10033: onlyRaisesEpoch = reader.bool()
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.int32(leaderEpoch)
                if version <= 2 {
                    writer.int32s(newIsr, true)
                }
                if version >= 3 {
                    writer.structs(newIsrWithEpochs, true, version)
                }
                writer.int8(leaderRecoveryState)
                writer.int32(partitionEpoch)
                var tags = writer.tags()
                if tierPointer != nil {
                    writer.begin(10000, &tags)
                    writer.optionalBytes(tierPointer, true, nullable: true)
                    writer.end(&tags)
                }
                if hasLeaderAcks {
                    writer.begin(10032, &tags)
                    writer.bool(hasLeaderAcks)
                    writer.end(&tags)
                }
                if onlyRaisesEpoch {
                    writer.begin(10033, &tags)
                    writer.bool(onlyRaisesEpoch)
                    writer.end(&tags)
                }
            }

            /// What one of `newIsrWithEpochs` holds.
            package struct NewIsrWithEpochs: Fields {
                package var brokerId: Int32 = 0
                package var brokerEpoch: Int64 = -1

                package init() {}

                package init(brokerId: Int32 = 0, brokerEpoch: Int64 = -1) {
                    self.brokerId = brokerId
                    self.brokerEpoch = brokerEpoch
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    brokerId = reader.int32()
                    brokerEpoch = reader.int64()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int32(brokerId)
                    writer.int64(brokerEpoch)
                    writer.noTags(true)
                }
            }
        }
    }
}
