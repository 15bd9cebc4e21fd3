// swift-format-ignore-file
// Written by MessageCompiler from Schema/10077_ControlFaults.txt.
package import Bytes

/// The response of ControlFaults.
package struct ControlFaultsResponse: ResponseMessage {
    package static var apiKey: Int16 { 10077 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var lastId: Int32 = 0
    package var faults: [Faults] = []
    package var counts: [Int64] = []
    package var isTaken: Bool = false
    package var isCompacting: Bool = false
    package var readers: [Readers] = []
    package var nowMs: Int64 = 0

    package init() {}

    package init(errorCode: Int16 = 0, errorMessage: String? = nil, lastId: Int32 = 0, faults: [Faults] = [], counts: [Int64] = [], isTaken: Bool = false, isCompacting: Bool = false, readers: [Readers] = [], nowMs: Int64 = 0) {
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.lastId = lastId
        self.faults = faults
        self.counts = counts
        self.isTaken = isTaken
        self.isCompacting = isCompacting
        self.readers = readers
        self.nowMs = nowMs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        lastId = reader.int32()
        faults = reader.structs(true, version)
        counts = reader.int64s(true)
        isTaken = reader.bool()
        isCompacting = reader.bool()
        readers = reader.structs(true, version)
        nowMs = reader.int64()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.int32(lastId)
        writer.structs(faults, true, version)
        writer.int64s(counts, true)
        writer.bool(isTaken)
        writer.bool(isCompacting)
        writer.structs(readers, true, version)
        writer.int64(nowMs)
        writer.noTags(true)
    }

    /// What one of `faults` holds.
    package struct Faults: Fields {
        package var id: Int32 = 0
        package var api: String = ""
        package var kind: String = ""
        package var topic: String? = nil
        package var group: String? = nil
        package var clientId: String? = nil
        package var hits: Int64 = 0
        package var held: Int32 = 0
        package var partition: Int32 = -1

        package init() {}

        package init(id: Int32 = 0, api: String = "", kind: String = "", topic: String? = nil, group: String? = nil, clientId: String? = nil, hits: Int64 = 0, held: Int32 = 0, partition: Int32 = -1) {
            self.id = id
            self.api = api
            self.kind = kind
            self.topic = topic
            self.group = group
            self.clientId = clientId
            self.hits = hits
            self.held = held
            self.partition = partition
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.int32()
            api = reader.string(true)
            kind = reader.string(true)
            topic = reader.optionalString(true, nullable: true)
            group = reader.optionalString(true, nullable: true)
            clientId = reader.optionalString(true, nullable: true)
            hits = reader.int64()
            held = reader.int32()
            partition = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(id)
            writer.string(api, true)
            writer.string(kind, true)
            writer.optionalString(topic, true, nullable: true)
            writer.optionalString(group, true, nullable: true)
            writer.optionalString(clientId, true, nullable: true)
            writer.int64(hits)
            writer.int32(held)
            writer.int32(partition)
            writer.noTags(true)
        }
    }

    /// What one of `readers` holds.
    package struct Readers: Fields {
        package var clientId: String = ""
        package var topic: String = ""
        package var partition: Int32 = 0
        package var beganMs: Int64 = 0
        package var readMs: Int64 = 0

        package init() {}

        package init(clientId: String = "", topic: String = "", partition: Int32 = 0, beganMs: Int64 = 0, readMs: Int64 = 0) {
            self.clientId = clientId
            self.topic = topic
            self.partition = partition
            self.beganMs = beganMs
            self.readMs = readMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            clientId = reader.string(true)
            topic = reader.string(true)
            partition = reader.int32()
            beganMs = reader.int64()
            readMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(clientId, true)
            writer.string(topic, true)
            writer.int32(partition)
            writer.int64(beganMs)
            writer.int64(readMs)
            writer.noTags(true)
        }
    }
}
