// swift-format-ignore-file
// Written by MessageCompiler from Schema/061_DescribeProducers.txt.
package import Bytes

/// The response of DescribeProducers.
package struct DescribeProducersResponse: ResponseMessage {
    package static var apiKey: Int16 { 61 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var topics: [Topics] = []
    package var mirror: Mirror = Mirror()

    package init() {}

    package init(throttleTimeMs: Int32 = 0, topics: [Topics] = [], mirror: Mirror = Mirror()) {
        self.throttleTimeMs = throttleTimeMs
        self.topics = topics
        self.mirror = mirror
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        topics = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: mirror = Mirror(fieldsFrom: &reader, version: version)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.structs(topics, true, version)
        var tags = writer.tags()
        if !mirror.holdsDefaults {
            writer.begin(10000, &tags)
            mirror.encode(to: &writer, version: version)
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
            package var partitionIndex: Int32 = 0
            package var errorCode: Int16 = 0
            package var errorMessage: String? = nil
            package var activeProducers: [ActiveProducers] = []
            package var copyState: Int8 = 0

            package init() {}

            package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, activeProducers: [ActiveProducers] = [], copyState: Int8 = 0) {
                self.partitionIndex = partitionIndex
                self.errorCode = errorCode
                self.errorMessage = errorMessage
                self.activeProducers = activeProducers
                self.copyState = copyState
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                errorCode = reader.int16()
                errorMessage = reader.optionalString(true, nullable: true)
                activeProducers = reader.structs(true, version)
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: copyState = reader.int8()
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.errorCode(errorCode)
                writer.optionalString(errorMessage, true, nullable: true)
                writer.structs(activeProducers, true, version)
                var tags = writer.tags()
                if copyState != 0 {
                    writer.begin(10000, &tags)
                    writer.int8(copyState)
                    writer.end(&tags)
                }
            }

            /// What one of `activeProducers` holds.
            package struct ActiveProducers: Fields {
                package var producerId: Int64 = 0
                package var producerEpoch: Int32 = 0
                package var lastSequence: Int32 = -1
                package var lastTimestamp: Int64 = -1
                package var coordinatorEpoch: Int32 = 0
                package var currentTxnStartOffset: Int64 = -1

                package init() {}

                package init(producerId: Int64 = 0, producerEpoch: Int32 = 0, lastSequence: Int32 = -1, lastTimestamp: Int64 = -1, coordinatorEpoch: Int32 = 0, currentTxnStartOffset: Int64 = -1) {
                    self.producerId = producerId
                    self.producerEpoch = producerEpoch
                    self.lastSequence = lastSequence
                    self.lastTimestamp = lastTimestamp
                    self.coordinatorEpoch = coordinatorEpoch
                    self.currentTxnStartOffset = currentTxnStartOffset
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    producerId = reader.int64()
                    producerEpoch = reader.int32()
                    lastSequence = reader.int32()
                    lastTimestamp = reader.int64()
                    coordinatorEpoch = reader.int32()
                    currentTxnStartOffset = reader.int64()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int64(producerId)
                    writer.int32(producerEpoch)
                    writer.int32(lastSequence)
                    writer.int64(lastTimestamp)
                    writer.int32(coordinatorEpoch)
                    writer.int64(currentTxnStartOffset)
                    writer.noTags(true)
                }
            }
        }
    }

    /// What `mirror` holds.
    package struct Mirror: Fields {
        package var id: Uuid = .zero
        package var errorCode: Int16 = 0
        package var byteCount: Int64 = 0
        package var partitions: [Partitions] = []

        package init() {}

        package init(id: Uuid = .zero, errorCode: Int16 = 0, byteCount: Int64 = 0, partitions: [Partitions] = []) {
            self.id = id
            self.errorCode = errorCode
            self.byteCount = byteCount
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            errorCode = reader.int16()
            byteCount = reader.int64()
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
            writer.errorCode(errorCode)
            writer.int64(byteCount)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        var holdsDefaults: Bool { !(!id.isZero || errorCode != 0 || byteCount != 0 || !partitions.isEmpty) }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var topicId: Uuid = .zero
            package var partitionIndex: Int32 = 0
            package var copiedOffset: Int64 = 0
            package var sourceEndOffset: Int64 = -1
            package var errorMessage: String? = nil

            package init() {}

            package init(topicId: Uuid = .zero, partitionIndex: Int32 = 0, copiedOffset: Int64 = 0, sourceEndOffset: Int64 = -1, errorMessage: String? = nil) {
                self.topicId = topicId
                self.partitionIndex = partitionIndex
                self.copiedOffset = copiedOffset
                self.sourceEndOffset = sourceEndOffset
                self.errorMessage = errorMessage
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                topicId = reader.uuid()
                partitionIndex = reader.int32()
                copiedOffset = reader.int64()
                sourceEndOffset = reader.int64()
                errorMessage = reader.optionalString(true, nullable: true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.uuid(topicId)
                writer.int32(partitionIndex)
                writer.int64(copiedOffset)
                writer.int64(sourceEndOffset)
                writer.optionalString(errorMessage, true, nullable: true)
                writer.noTags(true)
            }

            var holdsDefaults: Bool { !(!topicId.isZero || partitionIndex != 0 || copiedOffset != 0 || sourceEndOffset != -1 || errorMessage != nil) }
        }
    }
}
