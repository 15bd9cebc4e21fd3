// swift-format-ignore-file
// Written by MessageCompiler from Schema/10078_ControlSwitch.txt.
package import Bytes

/// The response of ControlSwitch.
package struct ControlSwitchResponse: ResponseMessage {
    package static var apiKey: Int16 { 10078 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var id: Uuid = .zero
    package var phase: String = ""
    package var peer: String = ""
    package var decidedId: Uuid = .zero
    package var isOpening: Bool = false
    package var forks: [Forks] = []
    package var transactions: [Transactions] = []
    package var topics: [Topics] = []

    package init() {}

    package init(errorCode: Int16 = 0, errorMessage: String? = nil, id: Uuid = .zero, phase: String = "", peer: String = "", decidedId: Uuid = .zero, isOpening: Bool = false, forks: [Forks] = [], transactions: [Transactions] = [], topics: [Topics] = []) {
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.id = id
        self.phase = phase
        self.peer = peer
        self.decidedId = decidedId
        self.isOpening = isOpening
        self.forks = forks
        self.transactions = transactions
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        id = reader.uuid()
        phase = reader.string(true)
        peer = reader.string(true)
        decidedId = reader.uuid()
        isOpening = reader.bool()
        forks = reader.structs(true, version)
        transactions = reader.structs(true, version)
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.uuid(id)
        writer.string(phase, true)
        writer.string(peer, true)
        writer.uuid(decidedId)
        writer.bool(isOpening)
        writer.structs(forks, true, version)
        writer.structs(transactions, true, version)
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `forks` holds.
    package struct Forks: Fields {
        package var name: String = ""
        package var originalId: Uuid = .zero
        package var ends: [Int64] = []
        package var stableEnds: [Int64] = []
        package var timeMs: Int64 = 0

        package init() {}

        package init(name: String = "", originalId: Uuid = .zero, ends: [Int64] = [], stableEnds: [Int64] = [], timeMs: Int64 = 0) {
            self.name = name
            self.originalId = originalId
            self.ends = ends
            self.stableEnds = stableEnds
            self.timeMs = timeMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            originalId = reader.uuid()
            ends = reader.int64s(true)
            stableEnds = reader.int64s(true)
            timeMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.uuid(originalId)
            writer.int64s(ends, true)
            writer.int64s(stableEnds, true)
            writer.int64(timeMs)
            writer.noTags(true)
        }
    }

    /// What one of `transactions` holds.
    package struct Transactions: Fields {
        package var id: String = ""
        package var isPrepared: Bool = false

        package init() {}

        package init(id: String = "", isPrepared: Bool = false) {
            self.id = id
            self.isPrepared = isPrepared
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.string(true)
            isPrepared = reader.bool()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(id, true)
            writer.bool(isPrepared)
            writer.noTags(true)
        }
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var partitionCount: Int32 = 0
        package var settled: [Int32] = []

        package init() {}

        package init(name: String = "", partitionCount: Int32 = 0, settled: [Int32] = []) {
            self.name = name
            self.partitionCount = partitionCount
            self.settled = settled
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            partitionCount = reader.int32()
            settled = reader.int32s(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.int32(partitionCount)
            writer.int32s(settled, true)
            writer.noTags(true)
        }
    }
}
