// swift-format-ignore-file
// Written by MessageCompiler from Schema/059_FetchSnapshot.txt.
package import Bytes

/// The request of FetchSnapshot.
package struct FetchSnapshotRequest: RequestMessage {
    package typealias Response = FetchSnapshotResponse
    package static var apiKey: Int16 { 59 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 0 }

    package var clusterId: String? = nil
    package var replicaId: Int32 = -1
    package var maxBytes: Int32 = 2147483647
    package var topics: [Topics] = []
    package var sender: Sender = Sender()

    package init() {}

    package init(clusterId: String? = nil, replicaId: Int32 = -1, maxBytes: Int32 = 2147483647, topics: [Topics] = [], sender: Sender = Sender()) {
        self.clusterId = clusterId
        self.replicaId = replicaId
        self.maxBytes = maxBytes
        self.topics = topics
        self.sender = sender
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        replicaId = reader.int32()
        maxBytes = reader.int32()
        topics = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: clusterId = reader.optionalString(true, nullable: true)
            case 10030: sender = Sender(fieldsFrom: &reader, version: version)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(replicaId)
        writer.int32(maxBytes)
        writer.structs(topics, true, version)
        var tags = writer.tags()
        if clusterId != nil {
            writer.begin(0, &tags)
            writer.optionalString(clusterId, true, nullable: true)
            writer.end(&tags)
        }
        if !sender.holdsDefaults {
            writer.begin(10030, &tags)
            sender.encode(to: &writer, version: version)
            writer.end(&tags)
        }
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var partitions: [Partitions] = []

        package init() {}

        package init(name: String = "", partitions: [Partitions] = []) {
            self.name = name
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partition: Int32 = 0
            package var currentLeaderEpoch: Int32 = 0
            package var snapshotId: SnapshotId = SnapshotId()
            package var position: Int64 = 0
            /// In versions 1+.
            package var replicaDirectoryId: Uuid = .zero

            package init() {}

            package init(partition: Int32 = 0, currentLeaderEpoch: Int32 = 0, snapshotId: SnapshotId = SnapshotId(), position: Int64 = 0, replicaDirectoryId: Uuid = .zero) {
                self.partition = partition
                self.currentLeaderEpoch = currentLeaderEpoch
                self.snapshotId = snapshotId
                self.position = position
                self.replicaDirectoryId = replicaDirectoryId
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partition = reader.int32()
                currentLeaderEpoch = reader.int32()
                snapshotId = SnapshotId(fieldsFrom: &reader, version: version)
                position = reader.int64()
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 0 where version >= 1: replicaDirectoryId = reader.uuid()
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partition)
                writer.int32(currentLeaderEpoch)
                snapshotId.encode(to: &writer, version: version)
                writer.int64(position)
                var tags = writer.tags()
                if version >= 1, !replicaDirectoryId.isZero {
                    writer.begin(0, &tags)
                    writer.uuid(replicaDirectoryId)
                    writer.end(&tags)
                }
            }

            /// What `snapshotId` holds.
            package struct SnapshotId: Fields {
                package var endOffset: Int64 = 0
                package var epoch: Int32 = 0

                package init() {}

                package init(endOffset: Int64 = 0, epoch: Int32 = 0) {
                    self.endOffset = endOffset
                    self.epoch = epoch
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    endOffset = reader.int64()
                    epoch = reader.int32()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int64(endOffset)
                    writer.int32(epoch)
                    writer.noTags(true)
                }
            }
        }
    }

    /// What `sender` holds.
    package struct Sender: Fields {
        package var nodeId: Int32 = 0
        package var incarnation: Uuid = .zero
        package var birthId: Uuid = .zero
        package var birthOffset: Int64 = 0
        package var committedEnd: Int64 = 0
        package var committedEpoch: Int32 = -1
        package var committedChecksum: Int32 = 0

        package init() {}

        package init(nodeId: Int32 = 0, incarnation: Uuid = .zero, birthId: Uuid = .zero, birthOffset: Int64 = 0, committedEnd: Int64 = 0, committedEpoch: Int32 = -1, committedChecksum: Int32 = 0) {
            self.nodeId = nodeId
            self.incarnation = incarnation
            self.birthId = birthId
            self.birthOffset = birthOffset
            self.committedEnd = committedEnd
            self.committedEpoch = committedEpoch
            self.committedChecksum = committedChecksum
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            nodeId = reader.int32()
            incarnation = reader.uuid()
            birthId = reader.uuid()
            birthOffset = reader.int64()
            committedEnd = reader.int64()
            committedEpoch = reader.int32()
            committedChecksum = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(nodeId)
            writer.uuid(incarnation)
            writer.uuid(birthId)
            writer.int64(birthOffset)
            writer.int64(committedEnd)
            writer.int32(committedEpoch)
            writer.int32(committedChecksum)
            writer.noTags(true)
        }

        var holdsDefaults: Bool { !(nodeId != 0 || !incarnation.isZero || !birthId.isZero || birthOffset != 0 || committedEnd != 0 || committedEpoch != -1 || committedChecksum != 0) }
    }
}
