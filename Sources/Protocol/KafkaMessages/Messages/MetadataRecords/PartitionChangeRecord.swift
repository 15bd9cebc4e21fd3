// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct PartitionChangeRecord: TypedMessage {
    package static var recordType: Int16 { 5 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var partitionId: Int32 = -1
    package var topicId: Uuid = .zero
    package var isr: [Int32]? = nil
    package var leader: Int32 = -2
    package var replicas: [Int32]? = nil
    package var removingReplicas: [Int32]? = nil
    package var addingReplicas: [Int32]? = nil
    package var leaderRecoveryState: Int8 = -1
    /// In versions 1+.
    package var directories: [Uuid]? = nil
    /// In versions 2+.
    package var eligibleLeaderReplicas: [Int32]? = nil
    /// In versions 2+.
    package var lastKnownElr: [Int32]? = nil
    package var tierPointer: [UInt8]? = nil
    package var formerMembers: [Int32]? = nil
    package var uncleanEpoch: Int32 = -1
    package var disputedLeader: Int32 = -2
    package var missingDirs: [Uuid]? = nil
    package var lossCount: Int32 = -1
    package var diskless: [UInt8]? = nil
    package var openedEpoch: Int32 = -1
    package var hasLeaderAcks: Int8 = -1

    package init() {}

    package init(partitionId: Int32 = -1, topicId: Uuid = .zero, isr: [Int32]? = nil, leader: Int32 = -2, replicas: [Int32]? = nil, removingReplicas: [Int32]? = nil, addingReplicas: [Int32]? = nil, leaderRecoveryState: Int8 = -1, directories: [Uuid]? = nil, eligibleLeaderReplicas: [Int32]? = nil, lastKnownElr: [Int32]? = nil, tierPointer: [UInt8]? = nil, formerMembers: [Int32]? = nil, uncleanEpoch: Int32 = -1, disputedLeader: Int32 = -2, missingDirs: [Uuid]? = nil, lossCount: Int32 = -1, diskless: [UInt8]? = nil, openedEpoch: Int32 = -1, hasLeaderAcks: Int8 = -1) {
        self.partitionId = partitionId
        self.topicId = topicId
        self.isr = isr
        self.leader = leader
        self.replicas = replicas
        self.removingReplicas = removingReplicas
        self.addingReplicas = addingReplicas
        self.leaderRecoveryState = leaderRecoveryState
        self.directories = directories
        self.eligibleLeaderReplicas = eligibleLeaderReplicas
        self.lastKnownElr = lastKnownElr
        self.tierPointer = tierPointer
        self.formerMembers = formerMembers
        self.uncleanEpoch = uncleanEpoch
        self.disputedLeader = disputedLeader
        self.missingDirs = missingDirs
        self.lossCount = lossCount
        self.diskless = diskless
        self.openedEpoch = openedEpoch
        self.hasLeaderAcks = hasLeaderAcks
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        partitionId = reader.int32()
        topicId = reader.uuid()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: isr = reader.optionalInt32s(true, nullable: true)
            case 1: leader = reader.int32()
            case 2: replicas = reader.optionalInt32s(true, nullable: true)
            case 3: removingReplicas = reader.optionalInt32s(true, nullable: true)
            case 4: addingReplicas = reader.optionalInt32s(true, nullable: true)
            case 5: leaderRecoveryState = reader.int8()
            case 6 where version >= 2: eligibleLeaderReplicas = reader.optionalInt32s(true, nullable: true)
            case 7 where version >= 2: lastKnownElr = reader.optionalInt32s(true, nullable: true)
            case 8 where version >= 1: directories = reader.optionalUuids(true, nullable: true)
            case 10000: tierPointer = reader.optionalBytes(true, nullable: true)
            case 10020: formerMembers = reader.optionalInt32s(true, nullable: true)
            case 10021: uncleanEpoch = reader.int32()
            case 10022: disputedLeader = reader.int32()
            case 10023: missingDirs = reader.optionalUuids(true, nullable: true)
            case 10024: lossCount = reader.int32()
            case 10025: diskless = reader.optionalBytes(true, nullable: true)
            case 10030: openedEpoch = reader.int32()
            case 10032: hasLeaderAcks = reader.int8()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(partitionId)
        writer.uuid(topicId)
        var tags = writer.tags()
        if isr != nil {
            writer.begin(0, &tags)
            writer.optionalInt32s(isr, true, nullable: true)
            writer.end(&tags)
        }
        if leader != -2 {
            writer.begin(1, &tags)
            writer.int32(leader)
            writer.end(&tags)
        }
        if replicas != nil {
            writer.begin(2, &tags)
            writer.optionalInt32s(replicas, true, nullable: true)
            writer.end(&tags)
        }
        if removingReplicas != nil {
            writer.begin(3, &tags)
            writer.optionalInt32s(removingReplicas, true, nullable: true)
            writer.end(&tags)
        }
        if addingReplicas != nil {
            writer.begin(4, &tags)
            writer.optionalInt32s(addingReplicas, true, nullable: true)
            writer.end(&tags)
        }
        if leaderRecoveryState != -1 {
            writer.begin(5, &tags)
            writer.int8(leaderRecoveryState)
            writer.end(&tags)
        }
        if version >= 2, eligibleLeaderReplicas != nil {
            writer.begin(6, &tags)
            writer.optionalInt32s(eligibleLeaderReplicas, true, nullable: true)
            writer.end(&tags)
        }
        if version >= 2, lastKnownElr != nil {
            writer.begin(7, &tags)
            writer.optionalInt32s(lastKnownElr, true, nullable: true)
            writer.end(&tags)
        }
        if version >= 1, directories != nil {
            writer.begin(8, &tags)
            writer.optionalUuids(directories, true, nullable: true)
            writer.end(&tags)
        }
        if tierPointer != nil {
            writer.begin(10000, &tags)
            writer.optionalBytes(tierPointer, true, nullable: true)
            writer.end(&tags)
        }
        if formerMembers != nil {
            writer.begin(10020, &tags)
            writer.optionalInt32s(formerMembers, true, nullable: true)
            writer.end(&tags)
        }
        if uncleanEpoch != -1 {
            writer.begin(10021, &tags)
            writer.int32(uncleanEpoch)
            writer.end(&tags)
        }
        if disputedLeader != -2 {
            writer.begin(10022, &tags)
            writer.int32(disputedLeader)
            writer.end(&tags)
        }
        if missingDirs != nil {
            writer.begin(10023, &tags)
            writer.optionalUuids(missingDirs, true, nullable: true)
            writer.end(&tags)
        }
        if lossCount != -1 {
            writer.begin(10024, &tags)
            writer.int32(lossCount)
            writer.end(&tags)
        }
        if diskless != nil {
            writer.begin(10025, &tags)
            writer.optionalBytes(diskless, true, nullable: true)
            writer.end(&tags)
        }
        if openedEpoch != -1 {
            writer.begin(10030, &tags)
            writer.int32(openedEpoch)
            writer.end(&tags)
        }
        if hasLeaderAcks != -1 {
            writer.begin(10032, &tags)
            writer.int8(hasLeaderAcks)
            writer.end(&tags)
        }
    }
}
