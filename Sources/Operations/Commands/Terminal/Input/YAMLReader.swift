import CYaml
import Encoding
import Syscalls

/// Builds the values of one YAML document from the events of libyaml, with aliases and merge keys (`<<`).
@safe final class YAMLReader {
    private struct Event {
        let type: Int
        let line: Int
        let anchor: String?
        let tag: String?
        let text: String
        let isPlain: Bool
    }

    private let reader: OpaquePointer
    private let name: String
    private let file: DocumentValue.File
    /// An alias shares the value of its anchor, so aliases of aliases take no memory.
    private var anchors: [String: DocumentValue] = [:]

    /// An anchor takes as much memory as so many values.
    private static let valuesOfAnchor: Int = 2

    init(_ text: [UInt8], of name: String) throws(Failure) {
        var problem: UnsafePointer<CChar>? = nil
        guard let reader = unsafe cyaml_open(text, text.count, &problem) else {
            let reason: String = unsafe problem.map { unsafe String(cString: $0) } ?? ""
            throw Failure(
                "cannot read \(name) as YAML: \(reason)", advice: "JSON needs no library.")
        }
        unsafe self.reader = reader
        self.name = name
        file = DocumentValue.File(name) { Int($0) }
    }

    deinit { unsafe cyaml_close(reader) }

    /// The value of the only document that is not empty.
    func document() throws(Failure) -> DocumentValue {
        var found: DocumentValue?
        while case let event = try next(), event.type != CYAML_STREAM_END {
            guard event.type == CYAML_DOCUMENT_START else { continue }
            let value: DocumentValue = try value(next(), depth: 0)
            if case .absent = value.content { continue }
            guard found == nil else {
                throw value.failure("a second document begins, and only one is read")
            }
            found = value
        }
        guard let found else { throw Failure("\(name) is empty") }
        return found
    }

    private func next() throws(Failure) -> Event {
        var event: cyaml_event = unsafe cyaml_event()
        let isValid: Bool = unsafe cyaml_next(reader, &event)
        let text: String = unsafe String(
            decoding: UnsafeRawBufferPointer(start: event.text, count: event.length), as: UTF8.self)
        guard isValid else {
            throw Failure(
                "\(name): line \(unsafe event.line): this is not valid YAML: \(text)",
                advice:
                    "Indent with blanks, and put quotation marks around * and around a text with a colon."
            )
        }
        return unsafe Event(
            type: Int(event.type), line: event.line,
            anchor: event.anchor.map { unsafe String(cString: $0) },
            tag: event.tag.map { unsafe String(cString: $0) }, text: text, isPlain: event.is_plain)
    }

    /// Reads the value that begins with an event; `line` is that of its name.
    private func value(_ event: Event, at line: Int? = nil, depth: Int) throws(Failure)
        -> DocumentValue
    {
        let position: Int32 = Int32(line ?? event.line)
        func place() -> String { file.place(of: position) }
        guard depth < JSON.maxDepth else { throw Failure("\(place()): this is nested too deeply") }
        if let tag = event.tag, tag != "tag:yaml.org,2002:str" {
            throw Failure("\(place()): the tag \(tag) is not understood")
        }
        let content: DocumentValue.Content
        switch event.type {
        case CYAML_ALIAS:
            guard let anchored = anchors[event.anchor ?? ""] else {
                throw Failure(
                    "\(place()): no anchor &\(event.anchor ?? "") stands before this alias")
            }
            return anchored
        case CYAML_SEQUENCE_START:
            var items: [DocumentValue] = []
            while case let item = try next(), item.type != CYAML_SEQUENCE_END {
                try file.add(values: 1)
                items.append(try value(item, depth: depth + 1))
            }
            content = .list(items)
        case CYAML_MAPPING_START: content = .members(try members(depth: depth + 1))
        case _ where !event.isPlain || event.tag != nil: content = .text(event.text)
        case _ where event.text.isEmpty: content = .absent
        default:
            content =
                ["null", "Null", "NULL", "~"].contains(event.text) ? .null : .text(event.text)
        }
        let value: DocumentValue = DocumentValue(content, at: position, in: file)
        if let anchor = event.anchor {
            try file.add(values: Self.valuesOfAnchor)
            anchors[anchor] = value
        }
        return value
    }

    /// A mapping's own members win over merged ones, and those that are merged first over later ones.
    private func members(depth: Int) throws(Failure) -> [(name: String, value: DocumentValue)] {
        var members: [(name: String, value: DocumentValue)] = []
        var merged: [DocumentValue] = []
        while case let key = try next(), key.type != CYAML_MAPPING_END {
            let name: String = try value(key, depth: depth).text("a name")
            try file.add(values: 1)
            let value: DocumentValue = try value(next(), at: key.line, depth: depth)
            if name != "<<" || !key.isPlain {
                members.append((name, value))
            } else if case .list(let sources) = value.content {
                merged += sources
            } else {
                merged.append(value)
            }
        }
        for source in merged {
            let taken: Set<String> = Set(members.map(\.name))
            let added: [String: DocumentValue] = try source.members(
                of: "what << merges", known: nil
            )
            .filter { !taken.contains($0.key) }
            try file.add(values: added.count)
            members += added.sorted { $0.key < $1.key }.map { ($0, $1) }
        }
        return members
    }
}
