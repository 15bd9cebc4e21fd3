extension ProtoFile {
    /// What is left of a descriptor in the text that Karapace stores for it.
    ///
    /// It keeps the types and their positions, the file's standard options, and `deprecated` on the values of enums.
    /// A map becomes a list of its entries, which has the same encoding. Only the statements of options are changed.
    var keptByKarapace: ProtoFile {
        var file: ProtoFile = self
        file.services = []
        file.root = root.keptByKarapace
        file.root.options.statements = root.options.statements.filter { !$0.path[0].hasPrefix("[") }
        for index in file.imports.indices where file.imports[index].kind == .weak {
            file.imports[index].kind = .plain
        }
        return file
    }
}

extension Message {
    fileprivate var keptByKarapace: Message {
        var message: Message = self
        message.isMapEntry = false
        message.options = Options()
        message.extensions = []
        message.extensionRanges = []
        message.messages = messages.map(\.keptByKarapace)
        message.oneofs = oneofs.map { Oneof(name: $0.name) }
        for index in fields.indices {
            message.fields[index].options = Options()
            message.fields[index].defaultValue = nil
            message.fields[index].jsonName = nil
        }
        message.enums = enums.map { enumeration in
            var values: [Enumeration.Value] = enumeration.values
            for index in values.indices {
                let isDeprecated: Bool = values[index].options["deprecated"] == "true"
                values[index].options.statements.removeAll {
                    !isDeprecated || $0.path != ["deprecated"]
                }
            }
            return Enumeration(name: enumeration.name, values: values)
        }
        return message
    }
}
