// swift-format-ignore-file
// Written by MessageCompiler from Schema/10072_AlterWal.txt.
package import Bytes

/// The request of AlterWal.
package struct AlterWalRequest: RequestMessage {
    package typealias Response = AlterWalResponse
    package static var apiKey: Int16 { 10072 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = 0
    package var isFailing: Bool = false
    package var walId: Uuid = .zero
    package var isFenced: Bool = false
    package var floor: Int64 = 0
    package var releases: [Releases] = []
    package var resignations: [Resignations] = []

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = 0, isFailing: Bool = false, walId: Uuid = .zero, isFenced: Bool = false, floor: Int64 = 0, releases: [Releases] = [], resignations: [Resignations] = []) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.isFailing = isFailing
        self.walId = walId
        self.isFenced = isFenced
        self.floor = floor
        self.releases = releases
        self.resignations = resignations
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        isFailing = reader.bool()
        walId = reader.uuid()
        isFenced = reader.bool()
        floor = reader.int64()
        releases = reader.structs(true, version)
        resignations = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.bool(isFailing)
        writer.uuid(walId)
        writer.bool(isFenced)
        writer.int64(floor)
        writer.structs(releases, true, version)
        writer.structs(resignations, true, version)
        writer.noTags(true)
    }

    /// What one of `releases` holds.
    package struct Releases: Fields {
        package var topicId: Uuid = .zero
        package var partition: Int32 = 0
        package var leaderEpoch: Int32 = 0

        package init() {}

        package init(topicId: Uuid = .zero, partition: Int32 = 0, leaderEpoch: Int32 = 0) {
            self.topicId = topicId
            self.partition = partition
            self.leaderEpoch = leaderEpoch
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partition = reader.int32()
            leaderEpoch = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partition)
            writer.int32(leaderEpoch)
            writer.noTags(true)
        }
    }

    /// What one of `resignations` holds.
    package struct Resignations: Fields {
        package var topicId: Uuid = .zero
        package var partition: Int32 = 0
        package var leaderEpoch: Int32 = 0
        package var firstObject: Int64 = 0
        package var endObject: Int64 = 0
        package var lostEpoch: Int32 = -1
        package var lostObject: Int64 = 0

        package init() {}

        package init(topicId: Uuid = .zero, partition: Int32 = 0, leaderEpoch: Int32 = 0, firstObject: Int64 = 0, endObject: Int64 = 0, lostEpoch: Int32 = -1, lostObject: Int64 = 0) {
            self.topicId = topicId
            self.partition = partition
            self.leaderEpoch = leaderEpoch
            self.firstObject = firstObject
            self.endObject = endObject
            self.lostEpoch = lostEpoch
            self.lostObject = lostObject
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partition = reader.int32()
            leaderEpoch = reader.int32()
            firstObject = reader.int64()
            endObject = reader.int64()
            lostEpoch = reader.int32()
            lostObject = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partition)
            writer.int32(leaderEpoch)
            writer.int64(firstObject)
            writer.int64(endObject)
            writer.int32(lostEpoch)
            writer.int64(lostObject)
            writer.noTags(true)
        }
    }
}
