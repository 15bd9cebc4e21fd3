// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct StreamsGroupMetadataValue: TypedMessage {
    package static var recordType: Int16 { 17 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var epoch: Int32 = 0
    package var metadataHash: Int64 = 0
    package var validatedTopologyEpoch: Int32 = -1
    package var lastAssignmentConfigs: [StreamsKeyValue]? = nil
    package var storedDescriptionTopologyEpoch: Int32 = -1
    package var failedDescriptionTopologyEpoch: Int32 = -1

    package init() {}

    package init(epoch: Int32 = 0, metadataHash: Int64 = 0, validatedTopologyEpoch: Int32 = -1, lastAssignmentConfigs: [StreamsKeyValue]? = nil, storedDescriptionTopologyEpoch: Int32 = -1, failedDescriptionTopologyEpoch: Int32 = -1) {
        self.epoch = epoch
        self.metadataHash = metadataHash
        self.validatedTopologyEpoch = validatedTopologyEpoch
        self.lastAssignmentConfigs = lastAssignmentConfigs
        self.storedDescriptionTopologyEpoch = storedDescriptionTopologyEpoch
        self.failedDescriptionTopologyEpoch = failedDescriptionTopologyEpoch
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        epoch = reader.int32()
        metadataHash = reader.int64()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: validatedTopologyEpoch = reader.int32()
            case 1: lastAssignmentConfigs = reader.optionalStructs(true, nullable: true, version)
            case 2: storedDescriptionTopologyEpoch = reader.int32()
            case 3: failedDescriptionTopologyEpoch = reader.int32()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(epoch)
        writer.int64(metadataHash)
        var tags = writer.tags()
        if validatedTopologyEpoch != -1 {
            writer.begin(0, &tags)
            writer.int32(validatedTopologyEpoch)
            writer.end(&tags)
        }
        if lastAssignmentConfigs != nil {
            writer.begin(1, &tags)
            writer.optionalStructs(lastAssignmentConfigs, true, nullable: true, version)
            writer.end(&tags)
        }
        if storedDescriptionTopologyEpoch != -1 {
            writer.begin(2, &tags)
            writer.int32(storedDescriptionTopologyEpoch)
            writer.end(&tags)
        }
        if failedDescriptionTopologyEpoch != -1 {
            writer.begin(3, &tags)
            writer.int32(failedDescriptionTopologyEpoch)
            writer.end(&tags)
        }
    }
}
