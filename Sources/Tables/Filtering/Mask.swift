package import Bytes
import Encoding

/// Hides fields of a record's key, value or headers from a reader.
///
/// The mask walks the JSON once and runs all paths side by side, like a nondeterministic automaton: a state is a
/// position in a path. A member at which a path ends is replaced by `***`. Filters read what it may hide only
/// from the masked text, so they cannot be used to guess it.
///
/// In doubt the mask hides more. Names match in any ASCII case and with or without underscores, paths continue into
/// arrays, and a name with dots counts as several levels. Text that is not a JSON object or array is hidden completely.
package final class Mask {
    /// What masking has done to a text.
    package enum Outcome {
        case untouched
        /// The buffer has it, with fields hidden.
        case changed
        /// Nothing of it may be shown.
        case hidden
    }

    /// What stands for something hidden.
    package static let placeholder: [UInt8] = Array("***".utf8)

    package let paths: MaskPaths
    /// The steps of all paths, each with its names, or with none for `*`; nil ends a path.
    private var steps: [[[UInt8]]?] = []
    /// A stack of the active states for each level of nesting, as indexes into `steps`; the roots are at the bottom.
    private var states: [Int] = []
    private let roots: Range<Int>
    private let names: Unescaper = Unescaper()
    /// The number of input bytes that have been copied to the buffer or replaced in it.
    private var copied: Int = 0
    private var isDecoded: Bool = false

    private static let unknownFields: [UInt8] = Array("@unknown".utf8)
    /// The field of a struct that has the members of a Variant in bytes.
    private static let variantValue: [UInt8] = Array("variant_value".utf8)
    private static let anyType: [UInt8] = Array("@type".utf8)
    private static let unknownType: [UInt8] = Array("type_url".utf8)
    private static let envelope = (schema: Array("schema".utf8), payload: Array("payload".utf8))

    package init(_ paths: MaskPaths) {
        self.paths = paths
        for path in paths.paths {
            states.append(steps.count)
            steps += path.map { $0 == ["*"] ? [] : $0.map { Array($0.utf8) } } + [nil]
        }
        roots = states.indices
    }

    /// Whether the value of a header is hidden: a path ends at its name, or leads into it.
    package func hides(header name: RawSpan) -> Bool {
        defer { states.removeLast(states.count - roots.count) }
        return follow(name, from: roots) || states.count > roots.count
    }

    /// Hides the fields of a key or a value; `isDecoded` says that a schema has made the text.
    package func apply(to json: RawSpan, isDecoded: Bool, into buffer: inout ByteBuffer) -> Outcome
    {
        guard !roots.contains(where: { steps[states[$0]] == nil }),
            JSONText(json)?.isContainer == true
        else { return .hidden }
        copied = 0
        self.isDecoded = isDecoded
        buffer.removeAll()
        var scanner = JSONScanner(json)
        walk(&scanner, roots, &buffer)
        guard copied > 0 else { return .untouched }
        buffer.append(json.extracting(droppingFirst: copied))
        return .changed
    }

    /// Whether a value is or has an object, or a string that may contain one as text or in base64.
    package func mayHaveFields(_ json: RawSpan) -> Bool {
        json.has("[", at: 0) && json.contains("\"") || isDecoded && Self.isBase64JSON(json)
            || names.test(json) { $0.contains("{") }
    }

    /// Scans one value, and hides the members in it at which a path from the `active` states ends.
    private func walk(
        _ scanner: inout JSONScanner, _ active: Range<Int>, _ buffer: inout ByteBuffer
    ) {
        if active.isEmpty {
            scanner.value()
        } else if scanner.peek() == "[" {
            guard scanner.enter("[") else { return }
            repeat { walk(&scanner, active, &buffer) } while scanner.hasMore(before: "]")
        } else if scanner.peek() == "{" {
            if scanner.enter("{") { walkMembers(&scanner, active, &buffer) }
        } else {
            let place = scanner.value()
            if mayHaveFields(scanner.bytes.extracting(place)) {
                hide(place, of: scanner.bytes, &buffer)
            }
        }
    }

    private func walkMembers(
        _ scanner: inout JSONScanner, _ active: Range<Int>, _ buffer: inout ByteBuffer
    ) {
        let json = scanner.bytes
        let top = states.count
        // Avro puts an object of one member around the branch of a union, and Protobuf one with `@type` around an Any.
        var mayWrap = isDecoded && Self.isLastMember(scanner)
        // Protobuf shows in base64 what its schema does not know.
        var isOpaque = false
        let isEnvelope = !isDecoded && active == roots && hasSchema(scanner)
        repeat {
            let name = json.extracting(scanner.name())
            if isOpaque || name.equals(Self.unknownFields) || name.equals(Self.variantValue)
                || names.test(name, { follow($0, from: active) })
            {
                hide(scanner.value(), of: json, &buffer)
            } else {
                let wraps =
                    mayWrap || isEnvelope && names.test(name) { $0.equals(Self.envelope.payload) }
                for index in active where wraps { push(states[index], above: top) }
                walk(&scanner, top..<states.count, &buffer)
            }
            states.removeLast(states.count - top)
            if name.equals(Self.anyType) { mayWrap = true }
            if isDecoded, name.equals(Self.unknownType) { isOpaque = true }
        } while scanner.hasMore(before: "}")
    }

    /// In base64, `{` and a quotation mark or a blank begin with `ey` or `ew`, and `[{` with `W3`.
    private static func isBase64JSON(_ quoted: RawSpan) -> Bool {
        quoted.has("e", at: 1) && (quoted.has("y", at: 2) || quoted.has("w", at: 2))
            || quoted.has("W", at: 1) && quoted.has("3", at: 2)
    }

    /// Whether an object has the member `schema`, as Connect's JSON does, whose fields are those of `payload`.
    private func hasSchema(_ scanner: JSONScanner) -> Bool {
        var ahead = scanner
        repeat {
            let name = scanner.bytes.extracting(ahead.name())
            if names.test(name, { $0.equals(Self.envelope.schema) }) { return true }
            ahead.value()
        } while ahead.hasMore(before: "}")
        return false
    }

    private static func isLastMember(_ scanner: JSONScanner) -> Bool {
        var ahead = scanner
        _ = ahead.name()
        ahead.value()
        return ahead.peek() == "}"
    }

    /// Pushes the states that continue inside a member; true if a path ends at that member.
    private func follow(_ name: RawSpan, from active: Range<Int>) -> Bool {
        let top = states.count
        let isExtension = isDecoded && name.has("[", at: 0) && name.has("]", at: name.byteCount - 1)
        let lastDot = isExtension ? (0..<name.byteCount).last { name.has(".", at: $0) } : nil
        for index in active {
            var state = states[index]
            var start = lastDot.map { $0 + 1 } ?? 0
            while start <= name.byteCount, let step = steps[state] {
                let end = name.index(of: ".", from: start)
                let isAny = step.isEmpty
                guard isAny || Self.isNamed(name.extracting(start..<end), anyOf: step) else {
                    break
                }
                state = state + 1
                start = end + 1
                if isAny || end == name.byteCount { push(state, above: top) }
            }
            if steps[state] == nil { return true }
        }
        return false
    }

    private static func isNamed(_ name: RawSpan, anyOf names: [[UInt8]]) -> Bool {
        for other in names where isNamed(name, other) { return true }
        return false
    }

    private static func isNamed(_ name: RawSpan, _ step: [UInt8]) -> Bool {
        var next = 0
        for index in 0..<name.byteCount where counts(name[at: index]) {
            guard next < step.count, name[at: index].lowercased == step[next] else { return false }
            next += 1
        }
        return next == step.count
    }

    /// Whether a byte takes part in the comparison of names.
    ///
    /// Protobuf writes `card_number` for `cardNumber`, and `[shop.pan]` for an extension.
    static func counts(_ byte: UInt8) -> Bool {
        byte != UInt8(ascii: "_") && byte != UInt8(ascii: "[") && byte != UInt8(ascii: "]")
    }

    private func push(_ state: Int, above top: Int) {
        if !states[top...].contains(state) { states.append(state) }
    }

    private func hide(_ place: Range<Int>, of json: RawSpan, _ buffer: inout ByteBuffer) {
        buffer.append(json.extracting(copied..<place.lowerBound))
        for byte in "\"***\"".utf8 { buffer.append(byte) }
        copied = place.upperBound
    }
}
