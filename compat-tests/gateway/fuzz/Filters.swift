// Filters, lists of fields and masks behind one function for libFuzzer. `compat-tests/gateway/fuzz/parsers` compiles this file.
// An input is a line with a filter or a list, and then a value.

/// Is called by libFuzzer for each input.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ start: UnsafePointer<UInt8>, _ count: Int) -> CInt {
    let input = Array(UnsafeBufferPointer(start: start, count: count))
    let line = input.prefix { $0 != 0x0a }
    let value = Array(input.dropFirst(line.count + 1))
    check(String(decoding: line, as: UTF8.self), on: value.span.bytes)
    let tree = try? JSON.read(value, numbers: .exact)
    if let json = JSONText(value.span.bytes) {
        guard let tree else { preconditionFailure("only the scanner takes it") }
        precondition(!json.isCompact || Array(tree.text(escaping: .minimal).utf8) == value)
    } else {
        precondition(
            tree == nil || value.count > 2 * JSONScanner.maxRecordDepth, "only the reader takes it")
    }
    checkMask(on: value)
    return 0
}

/// Follows paths through JSON, and gives each value in each spelling.
private final class JSONPart: PartFields {
    private let paths: [[PathStep]]
    private let walker: JSONWalker

    init(_ paths: [FieldPath]) {
        self.paths = paths.map(\.steps)
        walker = JSONWalker(PathList(self.paths, entersArrays: false))
    }

    func any(_ path: Int, in stored: RawSpan, for use: FieldUse, _ body: Predicate) -> Bool {
        var found: [[UInt8]] = []
        _ = walker.any(path: path, in: stored) {
            found.append($0.bytes.withUnsafeBytes { Array($0) })
            return false
        }
        let whole = stored.withUnsafeBytes { Array($0) }
        if JSONText(stored) != nil, let tree = try? JSON.read(whole, numbers: .exact) {
            let texts = found.map { try? JSON.read($0, numbers: .exact).text }
            precondition(
                texts == values(paths[path], in: tree).map(\.text), "the tree has other values")
        }
        for value in found {
            let holds = walker.test(value.span.bytes, as: use == .display ? .json : .text) {
                guard use != .display else { return body($0, .json) }
                return body($0, .text) || body($0, .instant(TimeText.instant($0) ?? 0))
                    || body($0, .timeOfDay(0)) || body($0, .stored(isNumber: true))
            }
            if holds { return true }
        }
        return false
    }

    func testText(of stored: RawSpan, _ body: (RawSpan) -> Bool) -> Bool { body(stored) }
}

private func values(_ path: [PathStep], in tree: JSON) -> [JSON] {
    path.reduce([tree]) { found, step in
        switch step {
        case .member(let name):
            found.compactMap { $0.members?.last { $0.0.utf8.elementsEqual(name) }?.1 }
        case .element(let index?): found.compactMap { $0.items?.dropFirst(index).first }
        case .element(nil): found.flatMap { $0.items ?? [] }
        }
    }
}

private func check(_ text: String, on bytes: RawSpan) {
    let filter = try? Filter(text, search: "k", time: { Int64($0) })
    let fields = try? FieldList(text)
    let headers = HeaderList()
    headers.append(name: bytes.extracting(first: 1), value: bytes)
    let part = JSONPart((filter?.paths ?? []) + (fields?.paths ?? []))
    let parts = RecordView.Parts(key: part, value: part, headers: headers)
    let record = RecordView((0, .max, .min), key: bytes, value: bytes, parts)
    _ = try? filter?.passes(record)
    guard let fields else { return }
    let shown = fields.object(of: record, first: filter?.paths.count ?? 0, limit: 40) { _ in }.json
        .text
    precondition(JSON(reading: Array(shown.utf8)) != nil, "the fields are no JSON")
}

private func checkMask(on value: [UInt8]) {
    var buffer = ByteBuffer()
    var shown: [UInt8] = []
    let mask = MaskPaths([["value", "a", "b"], ["value", "*", "c"]], of: .value).map(Mask.init)
    switch mask?.apply(to: value.span.bytes, isDecoded: value.count % 2 == 0, into: &buffer) {
    case .untouched: shown = value
    case .changed: shown.add(buffer.bytes)
    default: return
    }
    precondition(
        JSON(reading: shown).map { isHidden(["a", "b"], in: $0) } == true, "a field shows")
}

private func isHidden(_ path: ArraySlice<String>, in json: JSON) -> Bool {
    guard let name = path.first else { return json == "***" }
    return (json.items ?? []).allSatisfy { isHidden(path, in: $0) }
        && (json.members ?? []).allSatisfy { $0 != name || isHidden(path.dropFirst(), in: $1) }
}
