package import SchemaCore

/// The prefix by which Confluent's serializers name the schema of a key or a value.
///
/// It is a ``SchemaIdentifier``, followed for Protobuf by the position of the message in its file. It
/// precedes the payload, or is in a record header.
package struct SchemaFrame: Equatable, Sendable {
    package let identifier: SchemaIdentifier
    /// The position of a Protobuf message in its file and in the messages around it; empty for other formats.
    package let message: [Int]

    package init(_ identifier: SchemaIdentifier, message: [Int] = []) {
        self.identifier = identifier
        self.message = message
    }

    /// The schema of a key or a value; nil if it has none.
    ///
    /// A header takes precedence.
    package static func identifier(
        of data: [UInt8], header: [UInt8]?
    ) throws(DataError) -> SchemaIdentifier? {
        guard let header else {
            return unsafe data.first == 0 ? SchemaIdentifier(atFrontOf: data.span.bytes) : nil
        }
        guard let identifier = unsafe SchemaIdentifier(atFrontOf: header.span.bytes) else {
            throw DataError("the header for its schema has no GUID")
        }
        return identifier
    }

    /// Reads the frame that begins with the identifier of a schema of this type, and says how many bytes it has.
    package static func read(
        _ bytes: [UInt8], _ identifier: SchemaIdentifier, _ type: SchemaType
    ) throws(DataError) -> (frame: SchemaFrame, count: Int) {
        var rest = bytes.dropFirst(identifier.bytes.count)
        var message: [Int] = []
        if type == .protobuf {
            let count = try takeNumber(from: &rest)
            guard count <= SchemaLimits.depth else { throw noPosition }
            for _ in 0..<count { message.append(try takeNumber(from: &rest)) }
            if count == 0 { message = [0] }
        }
        return (SchemaFrame(identifier, message: message), rest.startIndex)
    }

    /// The frame as a record has it.
    ///
    /// A single 0 stands for the first message of a file.
    package var bytes: [UInt8] {
        guard !message.isEmpty else { return identifier.bytes }
        let numbers = message == [0] ? [0] : [message.count] + message
        return identifier.bytes + numbers.flatMap { [UInt8](zigzag: $0) }
    }

    private static let noPosition = DataError("the position of the Protobuf message is not valid")

    /// Takes a zigzag varint that is not negative.
    private static func takeNumber(from rest: inout ArraySlice<UInt8>) throws(DataError) -> Int {
        var bits = 0
        for shift in stride(from: 0, to: 35, by: 7) {
            guard let byte = rest.popFirst() else { break }
            bits |= Int(byte & 0x7f) << shift
            guard byte < 0x80 else { continue }
            guard bits & 1 == 0 else { break }
            return bits >> 1
        }
        throw noPosition
    }
}

extension [UInt8] {
    /// The zigzag varint of a number that is not negative.
    package init(zigzag number: Int) {
        self = []
        var bits = UInt(truncatingIfNeeded: number) << 1
        while bits >= 0x80 {
            append(UInt8(truncatingIfNeeded: bits) | 0x80)
            bits >>= 7
        }
        append(UInt8(bits))
    }
}
