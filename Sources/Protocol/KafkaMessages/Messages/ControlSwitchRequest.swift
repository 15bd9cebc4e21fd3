// swift-format-ignore-file
// Written by MessageCompiler from Schema/10078_ControlSwitch.txt.
package import Bytes

/// The request of ControlSwitch.
package struct ControlSwitchRequest: RequestMessage {
    package typealias Response = ControlSwitchResponse
    package static var apiKey: Int16 { 10078 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var action: Int8 = 0
    package var id: Uuid = .zero
    package var peer: String = ""
    package var previousId: Uuid = .zero
    package var validateOnly: Bool = false
    package var topics: [Topics] = []

    package init() {}

    package init(action: Int8 = 0, id: Uuid = .zero, peer: String = "", previousId: Uuid = .zero, validateOnly: Bool = false, topics: [Topics] = []) {
        self.action = action
        self.id = id
        self.peer = peer
        self.previousId = previousId
        self.validateOnly = validateOnly
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        action = reader.int8()
        id = reader.uuid()
        peer = reader.string(true)
        previousId = reader.uuid()
        validateOnly = reader.bool()
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int8(action)
        writer.uuid(id)
        writer.string(peer, true)
        writer.uuid(previousId)
        writer.bool(validateOnly)
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var originalId: Uuid = .zero
        package var ends: [Int64] = []
        package var stableEnds: [Int64] = []

        package init() {}

        package init(name: String = "", originalId: Uuid = .zero, ends: [Int64] = [], stableEnds: [Int64] = []) {
            self.name = name
            self.originalId = originalId
            self.ends = ends
            self.stableEnds = stableEnds
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            originalId = reader.uuid()
            ends = reader.int64s(true)
            stableEnds = reader.int64s(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.uuid(originalId)
            writer.int64s(ends, true)
            writer.int64s(stableEnds, true)
            writer.noTags(true)
        }
    }
}
