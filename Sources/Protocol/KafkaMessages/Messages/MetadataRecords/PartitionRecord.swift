// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct PartitionRecord: TypedMessage {
    package static var recordType: Int16 { 3 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var partitionId: Int32 = -1
    package var topicId: Uuid = .zero
    package var replicas: [Int32] = []
    package var isr: [Int32] = []
    package var removingReplicas: [Int32] = []
    package var addingReplicas: [Int32] = []
    package var leader: Int32 = -1
    package var leaderRecoveryState: Int8 = 0
    package var leaderEpoch: Int32 = -1
    package var partitionEpoch: Int32 = -1
    /// In versions 1+.
    package var directories: [Uuid] = []
    /// In versions 2+.
    package var eligibleLeaderReplicas: [Int32]? = nil
    /// In versions 2+.
    package var lastKnownElr: [Int32]? = nil
    package var tierPointer: [UInt8]? = nil
    package var formerMembers: [Int32] = []
    package var uncleanEpoch: Int32 = -1
    package var disputedLeader: Int32 = -1
    package var missingDirs: [Uuid] = []
    package var lossCount: Int32 = 0
    package var diskless: [UInt8]? = nil
    package var openedEpoch: Int32 = -1
    package var hasLeaderAcks: Bool = false

    package init() {}

    package init(partitionId: Int32 = -1, topicId: Uuid = .zero, replicas: [Int32] = [], isr: [Int32] = [], removingReplicas: [Int32] = [], addingReplicas: [Int32] = [], leader: Int32 = -1, leaderRecoveryState: Int8 = 0, leaderEpoch: Int32 = -1, partitionEpoch: Int32 = -1, directories: [Uuid] = [], eligibleLeaderReplicas: [Int32]? = nil, lastKnownElr: [Int32]? = nil, tierPointer: [UInt8]? = nil, formerMembers: [Int32] = [], uncleanEpoch: Int32 = -1, disputedLeader: Int32 = -1, missingDirs: [Uuid] = [], lossCount: Int32 = 0, diskless: [UInt8]? = nil, openedEpoch: Int32 = -1, hasLeaderAcks: Bool = false) {
        self.partitionId = partitionId
        self.topicId = topicId
        self.replicas = replicas
        self.isr = isr
        self.removingReplicas = removingReplicas
        self.addingReplicas = addingReplicas
        self.leader = leader
        self.leaderRecoveryState = leaderRecoveryState
        self.leaderEpoch = leaderEpoch
        self.partitionEpoch = partitionEpoch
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
        replicas = reader.int32s(true)
        isr = reader.int32s(true)
        removingReplicas = reader.int32s(true)
        addingReplicas = reader.int32s(true)
        leader = reader.int32()
        leaderEpoch = reader.int32()
        partitionEpoch = reader.int32()
        if version >= 1 {
            directories = reader.uuids(true)
        }
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: leaderRecoveryState = reader.int8()
            case 1 where version >= 2: eligibleLeaderReplicas = reader.optionalInt32s(true, nullable: true)
            case 2 where version >= 2: lastKnownElr = reader.optionalInt32s(true, nullable: true)
            case 10000: tierPointer = reader.optionalBytes(true, nullable: true)
            case 10020: formerMembers = reader.int32s(true)
            case 10021: uncleanEpoch = reader.int32()
            case 10022: disputedLeader = reader.int32()
            case 10023: missingDirs = reader.uuids(true)
            case 10024: lossCount = reader.int32()
            case 10025: diskless = reader.optionalBytes(true, nullable: true)
            case 10030: openedEpoch = reader.int32()
            case 10032: hasLeaderAcks = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(partitionId)
        writer.uuid(topicId)
        writer.int32s(replicas, true)
        writer.int32s(isr, true)
        writer.int32s(removingReplicas, true)
        writer.int32s(addingReplicas, true)
        writer.int32(leader)
        writer.int32(leaderEpoch)
        writer.int32(partitionEpoch)
        if version >= 1 {
            writer.uuids(directories, true)
        }
        var tags = writer.tags()
        if leaderRecoveryState != 0 {
            writer.begin(0, &tags)
            writer.int8(leaderRecoveryState)
            writer.end(&tags)
        }
        if version >= 2, eligibleLeaderReplicas != nil {
            writer.begin(1, &tags)
            writer.optionalInt32s(eligibleLeaderReplicas, true, nullable: true)
            writer.end(&tags)
        }
        if version >= 2, lastKnownElr != nil {
            writer.begin(2, &tags)
            writer.optionalInt32s(lastKnownElr, true, nullable: true)
            writer.end(&tags)
        }
        if tierPointer != nil {
            writer.begin(10000, &tags)
            writer.optionalBytes(tierPointer, true, nullable: true)
            writer.end(&tags)
        }
        if !formerMembers.isEmpty {
            writer.begin(10020, &tags)
            writer.int32s(formerMembers, true)
            writer.end(&tags)
        }
        if uncleanEpoch != -1 {
            writer.begin(10021, &tags)
            writer.int32(uncleanEpoch)
            writer.end(&tags)
        }
        if disputedLeader != -1 {
            writer.begin(10022, &tags)
            writer.int32(disputedLeader)
            writer.end(&tags)
        }
        if !missingDirs.isEmpty {
            writer.begin(10023, &tags)
            writer.uuids(missingDirs, true)
            writer.end(&tags)
        }
        if lossCount != 0 {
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
        if hasLeaderAcks {
            writer.begin(10032, &tags)
            writer.bool(hasLeaderAcks)
            writer.end(&tags)
        }
    }
}
