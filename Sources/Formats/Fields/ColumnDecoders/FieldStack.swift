import Bytes
import Protobuf
import SchemaCore

/// The field values of the nested Protobuf messages that are being decoded, grouped by field.
///
/// On the wire, fields come in any order and any number of times, but a column takes its cells in
/// order. So a message is scanned first, and the values of each field are linked into a `Chain`. The
/// column decoder then follows the chains.
struct FieldStack: ~Copyable {
    /// One appearance of a field.
    struct Value {
        /// The value of a number, or the start and end offsets of the content in the high and low 32 bits.
        private(set) var bits: UInt64 = 0
        /// The field's next value.
        var next: Int32 = -1
        private(set) var wire: WireType = .varint

        var content: Range<Int> { Int(bits &>> 32)..<Int(bits & 0xffff_ffff) }
    }

    /// The values of one field.
    struct Chain {
        var first: Int = -1
        var last: Int = -1

        var isEmpty: Bool { first < 0 }
    }

    var values: Stack<Value> = Stack()
    var chains: Stack<Chain> = Stack()

    /// The value that counts for a field that is not repeated; zero if there is none.
    @inline(__always) func last(of chain: Chain) -> Value {
        chain.isEmpty ? Value() : values[chain.last]
    }

    /// Appends the parts of a message, which together are the merged message, and says where that is.
    func join(_ chain: Chain, of payload: RawSpan, into buffer: inout ByteBuffer) -> Range<Int> {
        let start = buffer.count
        var left = chain
        while !left.isEmpty {
            buffer.append(payload.extracting(values[left.first].content))
            left = rest(of: left)
        }
        return start..<buffer.count
    }

    /// The part of a chain after its first value.
    @inline(__always) func rest(of chain: Chain) -> Chain {
        chain.first == chain.last
            ? Chain() : Chain(first: Int(values[chain.first].next), last: chain.last)
    }

    @inline(__always) mutating func append(_ value: Value, toChain index: Int) {
        let chain = chains[index]
        let place = values.count
        values.append(value)
        if !chain.isEmpty { values[chain.last].next = Int32(truncatingIfNeeded: place) }
        chains[index] = Chain(first: chain.isEmpty ? place : chain.first, last: place)
    }

    @inline(__always) mutating func removeAll() {
        values.truncate(to: 0)
        chains.truncate(to: 0)
    }
}

extension FieldStack.Value {
    init(content: Range<Int>, wire: WireType = .bytes) {
        self.init(bits: UInt64(content.lowerBound) &<< 32 | UInt64(content.upperBound), wire: wire)
    }

    /// Reads what follows the tag of a field with this number, inside `depth` groups.
    @inline(__always)
    init(_ wire: WireType, number: Int, from reader: inout ByteReader, depth: Int = 0)
        throws(DataError)
    {
        switch wire {
        case .varint: self.init(bits: reader.readUnsignedVarlong(), wire: wire)
        case .fixed64: self.init(bits: reader.read(UInt64.self).byteSwapped, wire: wire)
        case .fixed32: self.init(bits: UInt64(reader.read(UInt32.self).byteSwapped), wire: wire)
        case .bytes:
            let count = Int(reader.readUnsignedVarint())
            let start = reader.position
            reader.skip(count)
            self.init(content: start..<reader.position)
        case .group: self.init(content: try reader.group(number, depth: depth), wire: wire)
        case .groupEnd: throw .bad("a group ends that has not begun")
        }
        guard !reader.failed else { throw .bad("the data ends too early, or a number is too long") }
    }
}

extension ByteReader {
    /// The number and the wire type of a Protobuf field.
    @inline(__always) mutating func tag() throws(DataError) -> (number: Int, wire: WireType) {
        let tag = readUnsignedVarint()
        guard tag >= 8, let wire = WireType(rawValue: UInt8(tag & 7)) else {
            throw .bad("a field has no valid tag")
        }
        return (Int(tag &>> 3), wire)
    }

    /// Reads to the end of a group, and says where its content is.
    @inline(never) fileprivate mutating func group(_ number: Int, depth: Int) throws(DataError)
        -> Range<Int>
    {
        guard depth < SchemaLimits.depth else { throw .bad("groups nest too deeply") }
        let start = position
        while true {
            let end = position
            let inner = try tag()
            if inner.wire == .groupEnd, inner.number == number { return start..<end }
            _ = try FieldStack.Value(
                inner.wire, number: inner.number, from: &self, depth: depth + 1)
        }
    }
}
