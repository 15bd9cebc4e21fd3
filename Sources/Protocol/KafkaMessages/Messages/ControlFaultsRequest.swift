// swift-format-ignore-file
// Written by MessageCompiler from Schema/10077_ControlFaults.txt.
package import Bytes

/// The request of ControlFaults.
package struct ControlFaultsRequest: RequestMessage {
    package typealias Response = ControlFaultsResponse
    package static var apiKey: Int16 { 10077 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var action: Int8 = 0
    package var id: Int32 = -1
    package var api: String = ""
    package var kind: String = ""
    package var delayMs: Int64 = 0
    package var error: String = ""
    package var isApplied: Bool = false
    package var topic: String? = nil
    package var group: String? = nil
    package var clientId: String? = nil
    package var skip: Int32 = 0
    package var every: Int32 = 1
    package var times: Int32 = 1
    package var partition: Int32 = -1
    package var brokers: [Int32] = []
    package var counts: [Int64] = []

    package init() {}

    package init(action: Int8 = 0, id: Int32 = -1, api: String = "", kind: String = "", delayMs: Int64 = 0, error: String = "", isApplied: Bool = false, topic: String? = nil, group: String? = nil, clientId: String? = nil, skip: Int32 = 0, every: Int32 = 1, times: Int32 = 1, partition: Int32 = -1, brokers: [Int32] = [], counts: [Int64] = []) {
        self.action = action
        self.id = id
        self.api = api
        self.kind = kind
        self.delayMs = delayMs
        self.error = error
        self.isApplied = isApplied
        self.topic = topic
        self.group = group
        self.clientId = clientId
        self.skip = skip
        self.every = every
        self.times = times
        self.partition = partition
        self.brokers = brokers
        self.counts = counts
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        action = reader.int8()
        id = reader.int32()
        api = reader.string(true)
        kind = reader.string(true)
        delayMs = reader.int64()
        error = reader.string(true)
        isApplied = reader.bool()
        topic = reader.optionalString(true, nullable: true)
        group = reader.optionalString(true, nullable: true)
        clientId = reader.optionalString(true, nullable: true)
        skip = reader.int32()
        every = reader.int32()
        times = reader.int32()
        partition = reader.int32()
        brokers = reader.int32s(true)
        counts = reader.int64s(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int8(action)
        writer.int32(id)
        writer.string(api, true)
        writer.string(kind, true)
        writer.int64(delayMs)
        writer.string(error, true)
        writer.bool(isApplied)
        writer.optionalString(topic, true, nullable: true)
        writer.optionalString(group, true, nullable: true)
        writer.optionalString(clientId, true, nullable: true)
        writer.int32(skip)
        writer.int32(every)
        writer.int32(times)
        writer.int32(partition)
        writer.int32s(brokers, true)
        writer.int64s(counts, true)
        writer.noTags(true)
    }
}
