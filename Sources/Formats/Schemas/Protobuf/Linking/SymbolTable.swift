import SchemaCore

/// The full names that files declare, and Protobuf's rules for finding one from a scope.
struct SymbolTable {
    enum Kind: Equatable {
        /// With an index in `TypeTable`.
        case message(Int)
        case enumeration(Int)
        case package, service, `extension`
        /// A field, a oneof, a value of an enum or a method.
        case member
    }

    private struct Symbol {
        let kind: Kind
        let file: Int
        let isLocal: Bool
    }

    /// The maximum length of a full name, which each nested declaration repeats.
    static let maxNameLength: Int = 1024

    /// The number of the file that is being linked, and those of the files whose names it can use.
    var file: Int = 0
    var visibleFiles: Set<Int> = []
    /// The number of the preloaded `descriptor.proto`, as long as no file imports it.
    ///
    /// Other files may then declare its names again.
    var replaceableFile: Int?
    private var symbols: [String: Symbol] = [:]
    /// The remaining budget for handling names.
    ///
    /// A short text can use long names many times. The budget bounds the time and the memory that this takes.
    private var budget: Int = 32 * SchemaLimits.size

    /// Accounts for text that the schema keeps, or prints later.
    mutating func keep(bytes count: Int) throws(SchemaError) { try spend(4 * count) }

    /// Returns the full name.
    @discardableResult mutating func declare(
        _ name: String, in scope: String, as kind: Kind, isLocal: Bool = false,
        at location: SchemaError.TextPosition?
    ) throws(SchemaError) -> String {
        let full = scope.qualifying(name)
        guard name.isIdentifier else {
            throw SchemaError("\"\(name.printable)\" is not a valid name", at: location)
        }
        guard full.utf8.count <= Self.maxNameLength else {
            throw SchemaError("a full name has more than \(Self.maxNameLength) bytes", at: location)
        }
        try keep(bytes: full.utf8.count)
        let old = symbols.updateValue(
            Symbol(kind: kind, file: file, isLocal: isLocal), forKey: full)
        if let old, old.file != replaceableFile, old.kind != .package || kind != .package {
            throw SchemaError("\(full) is declared twice", at: location)
        }
        return full
    }

    /// The type or the extension that a name means in a scope.
    ///
    /// The innermost scope comes first.
    mutating func find(_ name: String, from scope: String, isExtension: Bool = false)
        throws(SchemaError) -> (full: String, kind: Kind)?
    {
        let isAbsolute = name.utf8.first == UInt8(ascii: ".")
        let name = isAbsolute ? String(utf8: name.utf8.dropFirst()) : name
        let first = String(utf8: name.utf8.prefix { $0 != UInt8(ascii: ".") })
        var scope = isAbsolute ? "" : scope
        while true {
            let full = scope.qualifying(name)
            try spend(16 + full.utf8.count)
            switch visible(full) {
            case .message(let index) where !isExtension: return (full, .message(index))
            case .enumeration(let index) where !isExtension: return (full, .enumeration(index))
            case .extension where isExtension: return (full, .extension)
            default: break
            }
            // If the first component of a dotted name is a type in this scope, it hides the outer scopes.
            if first != name, let kind = visible(scope.qualifying(first)),
                ![.package, .member, .extension].contains(kind)
            {
                return nil
            }
            guard !scope.isEmpty else { return nil }
            scope = scope.outerScope
        }
    }

    private func visible(_ full: String) -> Kind? {
        guard let symbol = symbols[full] else { return nil }
        let isImported = !symbol.isLocal && visibleFiles.contains(symbol.file)
        return symbol.file == file || isImported ? symbol.kind : nil
    }

    private mutating func spend(_ cost: Int) throws(SchemaError) {
        budget -= cost
        guard budget >= 0 else {
            throw SchemaError("the names and options of the schema are too large")
        }
    }
}

/// What the steps of linking share: all that the files so far declare.
final class Definitions {
    var symbols: SymbolTable
    var types: TypeTable

    init(symbols: SymbolTable, types: TypeTable) {
        self.symbols = symbols
        self.types = types
    }
}
