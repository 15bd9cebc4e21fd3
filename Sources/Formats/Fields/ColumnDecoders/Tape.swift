import Bytes
import SchemaCore

/// The values of one payload that paths ask for, each followed by the values inside it.
///
/// A filter or an index must see the value that a table's column would hold. So paths use the same column decoders as tables,
/// with a plan whose wanted steps are *noted*: their values come here instead of into a row.
///
/// The nodes are a tree in preorder. The first child of a node follows it, and `next` leads to its sibling, so a
/// walker skips a nested value in one step. The buffers keep their memory from payload to payload.
struct Tape: ~Copyable {
    /// A number, or a range in its high and low 32 bits.
    struct Word {
        var bits: UInt64 = 0

        var range: Range<Int> { Int(bits &>> 32)..<Int(bits & 0xffff_ffff) }
    }

    struct Node {
        /// Where the value is in the payload, or the bits of a Protobuf number.
        var source: Word = Word()
        /// What its column would hold: a number, or a range of the tape's bytes.
        var cell: Word = Word()
        let step: Int32
        /// The node that follows all those inside it.
        var next: Int32 = 0
        var isNull: Bool = false
        var isUnfit: Bool = false
        /// Whether `source` is a range of the tape's bytes, because the message came in several parts.
        var isMerged: Bool = false
    }

    private(set) var nodes: Stack<Node> = Stack()
    var bytes: ByteBuffer = ByteBuffer()
    private var maxCount: Int = 0

    var last: Node {
        @inline(__always) get { nodes[nodes.count &- 1] }
        @inline(__always) _modify { yield &nodes[nodes.count &- 1] }
    }

    @inline(__always) mutating func begin(maxCount: Int) {
        nodes.truncate(to: 0)
        bytes.removeAll()
        self.maxCount = maxCount
    }

    /// Adds the node of a step, which has none inside it until it is closed.
    @discardableResult @inline(__always) mutating func open(_ step: Int) throws(DataError) -> Int {
        let node = nodes.count
        guard node < maxCount else { throw .bad("its cells would take too much memory") }
        nodes.append(Node(step: Int32(step), next: Int32(node + 1)))
        return node
    }

    @inline(__always) mutating func close(_ node: Int, source: Word) {
        nodes[node].next = Int32(nodes.count)
        nodes[node].source = source
    }

    @inline(never) mutating func put(_ bits: UInt64) { last.cell.bits = bits }

    @inline(never) mutating func put(_ content: RawSpan) {
        bytes.append(content)
        last.cell = Word(bytes.count - content.byteCount..<bytes.count)
    }
}

extension Tape.Word {
    init(_ range: Range<Int>) { bits = UInt64(range.lowerBound) &<< 32 | UInt64(range.upperBound) }
}
