import Encoding
import SchemaCore

/// Links a .proto file and its imports into one `TypeTable`.
///
/// Files are linked depth first, each after its imports. For each file, `NameResolver` declares its
/// names and resolves the types that it uses. Then `LayoutBuilder` compiles its fields, and
/// `OptionInterpreter` encodes its options.
///
/// As in Confluent's registry, an import may be missing if none of its types is used: many files import
/// only options.
struct Linker {
    /// What a linked file gives to those that import it.
    private struct Exports {
        /// Its own number, and those of its public imports, direct or not.
        var files: Set<Int>
        var messages: [Int]
    }

    /// The messages of options, which every file can use without an import.
    ///
    /// They are linked once.
    private static let standard: (symbols: SymbolTable, types: TypeTable) = {
        var linker = Linker(.init(symbols: .init(), types: .init()), texts: [:], fileCount: 0)
        let file = try? linker.link(BuiltInFiles.descriptors)
        precondition(file != nil, "descriptor.proto is valid")
        return (linker.definitions.symbols, linker.definitions.types)
    }()

    private let definitions: Definitions
    /// The references, by path.
    private let texts: [String: String]
    private var exports: [String: Exports] = [:]
    private var fileCount: Int

    init(references: [SchemaSource]) {
        let texts = Dictionary(references.map { ($0.name, $0.text) }) { first, _ in first }
        self.init(
            .init(symbols: Self.standard.symbols, types: Self.standard.types), texts: texts,
            fileCount: 1)
        definitions.symbols.replaceableFile = 0
    }

    private init(_ definitions: Definitions, texts: [String: String], fileCount: Int) {
        self.definitions = definitions
        self.texts = texts
        self.fileCount = fileCount
    }

    var types: TypeTable { definitions.types }

    /// Returns the file, and the messages at which positions start.
    mutating func link(_ text: String) throws(SchemaError) -> (file: ProtoFile, messages: [Int]) {
        var root = try Self.file(text)
        for item in root.imports {
            do {
                try load(item.path)
            } catch {
                throw SchemaError(error.reason, at: root.importLocations[item.path])
            }
        }
        // A reference that nothing imports is then taken for the missing file under another name.
        var virtualBrokers: [String] = []
        if root.imports.contains(where: { exports[$0.path] == nil }) {
            virtualBrokers = texts.keys.filter { exports[$0] == nil }.sorted()
            for path in virtualBrokers { try load(path) }
        }
        let messages = try link(&root, virtualBrokers: virtualBrokers).messages
        return (root, messages)
    }

    private static func file(_ text: String) throws(SchemaError) -> ProtoFile {
        try SchemaLimits.checkSize(of: text)
        let words = text.utf8.split(maxSplits: 1) { $0 <= UInt8(ascii: " ") }
        let isOneWord = !words.isEmpty && words.dropFirst().joined().allSatisfy { $0 <= 0x20 }
        let descriptor = isOneWord ? Base64.bytes(String(utf8: words[0])) : nil
        var file: ProtoFile
        if let descriptor {
            file = try DescriptorReader.file(descriptor)
        } else {
            file = try ProtoParser.file(text)
        }
        var seen: Set<String> = []
        file.imports.removeAll { !seen.insert($0.path).inserted }
        try DeclarationRules.check(file)
        nameEntries(in: &file.root)
        return file
    }

    /// Gives the entries of maps protoc's names: Confluent's Java clients call that of `tags` not `TagsEntry` but `tagsEntry`.
    private static func nameEntries(in message: inout Message) {
        var entries: [String: Int] = [:]
        for index in message.messages.indices {
            nameEntries(in: &message.messages[index])
            if message.messages[index].isMapEntry { entries[message.messages[index].name] = index }
        }
        for (index, field) in message.fields.enumerated() {
            guard let type = field.typeName?.text, let entry = entries[type.simpleName] else {
                continue
            }
            let name = field.name.mapEntryName
            guard name.lowercased() == type.simpleName.lowercased(), entries[name] == nil,
                type.outerScope.isEmpty || type.outerScope.simpleName == message.name
            else { continue }
            message.messages[entry].name = name
            message.fields[index].typeName?.text = type.outerScope.qualifying(name)
        }
    }

    /// Links an imported file after its own imports.
    ///
    /// It uses a work list, because the chain of imports may be too long for recursion.
    private mutating func load(_ path: String) throws(SchemaError) {
        var pending = [path]
        var waiting: [String: ProtoFile] = [:]
        while let path = pending.last {
            do throws(SchemaError) {
                if exports[path] != nil {
                    pending.removeLast()
                } else if var file = waiting.removeValue(forKey: path) {
                    exports[path] = try link(&file)
                } else if texts[path] == nil, path == "google/protobuf/descriptor.proto" {
                    definitions.symbols.replaceableFile = nil
                    exports[path] = Exports(files: [0], messages: [])
                } else if let text = texts[path] ?? BuiltInFiles.text(of: path) {
                    let file = try Self.file(text)
                    waiting[path] = file
                    guard file.imports.allSatisfy({ waiting[$0.path] == nil }) else {
                        throw SchemaError("its imports lead back to it")
                    }
                    pending += file.imports.reversed().map(\.path)
                } else {
                    pending.removeLast()
                }
            } catch {
                throw SchemaError("the import \(path.printable): \(error)")
            }
        }
    }

    private mutating func link(_ file: inout ProtoFile, virtualBrokers: [String] = [])
        throws(SchemaError)
        -> Exports
    {
        var result = Exports(files: [fileCount], messages: [])
        definitions.symbols.file = fileCount
        definitions.symbols.visibleFiles = []
        fileCount += 1
        file.dependencies =
            file.imports.filter { exports[$0.path] != nil }
            + virtualBrokers.map { ProtoFile.Import(path: $0, kind: .plain) }
        for item in file.dependencies {
            let files = exports[item.path]?.files ?? []
            try definitions.symbols.keep(bytes: files.count)
            definitions.symbols.visibleFiles.formUnion(files)
            if item.kind == .public { result.files.formUnion(files) }
        }
        let paths: [String] = file.imports.map(\.path).filter { exports[$0] == nil }
        // Any of them may have the type.
        let missing: String? = paths.isEmpty ? nil : paths.prefix(10).joined(separator: " or ")
        try NameResolver(definitions, package: file.package, missingImport: missing).resolve(&file)
        try layOut(&file)
        result.messages = file.root.messages.map(\.index)
        // A file that only re-exports one public import has the messages of that import.
        let passedOn = file.imports.filter { $0.kind == .public }
        if result.messages.isEmpty, file.root.enums.isEmpty, passedOn.count == 1 {
            result.messages = exports[passedOn[0].path]?.messages ?? []
        }
        return result
    }

    /// Compiles the file's fields and options, which depend on each other.
    ///
    /// An option may have one of the file's own types, and features, which are options, change how
    /// types are encoded. So the layouts are built before the options are read, and again afterwards.
    private func layOut(_ file: inout ProtoFile) throws(SchemaError) {
        let options = OptionInterpreter(definitions: definitions, syntax: file.syntax)
        var layouts = LayoutBuilder(definitions: definitions, syntax: file.syntax)
        try layouts.build(file.root)
        if file.syntax.isEdition {
            var draft = file
            try options.interpret(&draft)
            try layouts.build(draft.root)
        }
        try options.interpret(&file)
        layouts.knowsOptions = true
        try layouts.build(file.root)
    }
}
