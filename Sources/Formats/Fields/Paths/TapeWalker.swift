import Bytes
import SchemaCore

/// Follows paths through the values that a column decoder has noted on its `Tape`.
///
/// Where a value is JSON text, or a path asks for what only its printed form has, a `JSONWalker` goes on.
final class TapeWalker {
    typealias Visit = (FieldValue) -> Bool

    var cells: Cells = Cells(fields: [])
    private let paths: PathList
    private let json: JSONWalker
    /// For a value that a path goes into, and for one whose text is asked for.
    private var entered: JSONWriter = JSONWriter()
    private var shown: JSONWriter = JSONWriter()

    init(_ paths: PathList, _ json: JSONWalker) {
        self.paths = paths
        self.json = json
        cells.isLenient = true
    }

    var byteCount: Int { cells.scratchByteCount + entered.count + shown.count }

    /// Whether `body` holds for a value that the rest of a path finds in a node.
    ///
    /// A step is taken as the name of a union's branch unless a member of that name can go on with it.
    func any(
        _ position: Int, _ node: Int, union: Int? = nil, _ plan: Plan, _ payload: RawSpan,
        _ body: Visit
    ) -> Bool {
        var position = position
        var node = node
        var union = union
        while true {
            let member = member(position, of: node, plan, payload)
            if plan.has(position, among: plan.steps[step(of: node)].branchLabels),
                member.map({ paths.isEnd(position + 1) || plan.steps[step(of: $0)].kind.isNested })
                    != true
            {
                position += 1
                guard let inner = self.member(position, of: node, plan, payload) else {
                    return inside(position, node, union: nil, plan, payload, body)
                }
                node = inner
            } else {
                guard let member else {
                    return inside(position, node, union: union, plan, payload, body)
                }
                node = member
            }
            position += 1
            union = nil
        }
    }

    /// Shows the text of a value that has a node.
    func test(
        _ value: FieldValue, as form: FieldValue.Form, _ plan: Plan, _ body: (RawSpan) -> Bool
    ) -> Bool {
        guard let (own, outer) = value.nodes else { return false }
        if form != .json, case .string = value.content {
            return cells.tape.bytes.test(cells.tape.nodes[own].cell.range, body)
        }
        shown.removeAll()
        if form != .json, case .integer(let number) = value.content {
            shown.write(integer: number)
        } else if form != .typed || !cells.tape.write(converted: own, plan, to: &shown) {
            let node = form == .json || value.content == .container ? outer : own
            do { try cells.tape.print(node, plan, value.bytes, to: &shown) } catch { return false }
        }
        return test(shown, as: form, body)
    }

    @inline(__always) private func step(of node: Int) -> Int { Int(cells.tape.nodes[node].step) }

    /// The field of a record, or the last value in a map, that a position names.
    @inline(__always)
    private func member(_ position: Int, of node: Int, _ plan: Plan, _ payload: RawSpan) -> Int? {
        let action = plan.steps[step(of: node)].action
        guard action == .record || action == .map else { return nil }
        var child = node + 1
        var found: Int?
        while child < cells.tape.nodes[node].next {
            // Keys and values alternate. The search goes on after a match, since a key may come again.
            if action == .map {
                child += 1
                if isKey(child - 1, of: position, plan, payload) { found = child }
            } else if plan.has(position, among: plan.steps[step(of: child)].labels) {
                return child
            }
            child = Int(cells.tape.nodes[child].next)
        }
        return found
    }

    @inline(never)
    private func isKey(_ node: Int, of position: Int, _ plan: Plan, _ payload: RawSpan) -> Bool {
        let key = cells.tape.value(node, plan, in: payload)
        return test(key, as: .text, plan) { paths.asks(for: $0, at: position) }
    }

    /// Goes on in a node that has no member for the position.
    private func inside(
        _ position: Int, _ node: Int, union: Int?, _ plan: Plan, _ payload: RawSpan, _ body: Visit
    ) -> Bool {
        let own = cells.tape.nodes[node]
        let action = own.isNull ? .null : plan.steps[Int(own.step)].action
        let isEnd = paths.isEnd(position)
        let end = Int(own.next)
        var child = node + 1
        switch action {
        case .union where child < end, .wrapper:
            return any(position, child, union: action == .union ? node : nil, plan, payload, body)
        case .list:
            guard let (wanted, next) = paths.element(at: position) else { break }
            var index = 0
            while child < end, index <= wanted ?? .max {
                if wanted ?? index == index, any(next, child, plan, payload, body) { return true }
                child = Int(cells.tape.nodes[child].next)
                index += 1
            }
            return false
        case .json where plan.format != .json && (union == nil || !isEnd):
            return any(position, in: cells.tape.bytes, own.cell.range, body)
        default: break
        }
        // Connect's JSON has an infinity as a string.
        let isInfinite = action == .float && Double(bitPattern: own.cell.bits).isInfinite
        if plan.format == .json, !(isEnd && (action.isConverted || isInfinite)) {
            return json.any(position, in: payload.extracting(own.source.range), body)
        }
        let hasText = plan.steps[Int(own.step)].isPrintedAsString
        if isEnd, !hasText { return body(cells.tape.value(node, union: union, plan, in: payload)) }
        // Protobuf prints the fields that its schema lacks in a member of their own.
        let isPrinted = isEnd || action.isConverted || action == .record && cells.hasUnknownFields
        guard isPrinted else { return false }
        entered.removeAll()
        do { try cells.tape.print(node, plan, payload, to: &entered) } catch { return false }
        return any(position, in: entered, body)
    }

    // These take whole buffers, because a span of a class's property cannot be kept.
    private func any(
        _ position: Int, in buffer: borrowing ByteBuffer, _ range: Range<Int>, _ body: Visit
    ) -> Bool {
        json.any(position, in: buffer.bytes.extracting(range), body)
    }

    private func any(_ position: Int, in text: borrowing JSONWriter, _ body: Visit) -> Bool {
        json.any(position, in: text.bytes, body)
    }

    private func test(
        _ text: borrowing JSONWriter, as form: FieldValue.Form, _ body: (RawSpan) -> Bool
    ) -> Bool {
        json.test(text.bytes, as: form, body)
    }
}
