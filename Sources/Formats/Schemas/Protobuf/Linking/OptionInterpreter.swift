import SchemaCore

/// Encodes options that were parsed from text, and gives the options of texts and descriptors one canonical spelling.
///
/// An option with a name that no import declares stays as it was written, and has no bytes.
struct OptionInterpreter {
    let definitions: Definitions
    let syntax: Syntax

    func interpret(_ file: inout ProtoFile) throws(SchemaError) {
        try interpret(&file.root, as: "File")
        let scope = file.package
        for index in file.services.indices {
            try interpret(&file.services[index].options, "Service", scope)
            for method in file.services[index].methods.indices {
                try interpret(&file.services[index].methods[method].options, "Method", scope)
            }
        }
    }

    private func interpret(_ message: inout Message, as kind: String) throws(SchemaError) {
        let scope = message.fullName
        try interpret(&message.options, kind, kind == "File" ? scope : scope.outerScope)
        for index in message.fields.indices {
            try interpret(&message.fields[index].options, "Field", scope)
        }
        for index in message.extensions.indices {
            try interpret(&message.extensions[index].options, "Field", scope)
        }
        for index in message.oneofs.indices {
            try interpret(&message.oneofs[index].options, "Oneof", scope)
        }
        for index in message.extensionRanges.indices {
            try interpret(&message.extensionRanges[index].options, "ExtensionRange", scope)
        }
        for index in message.enums.indices {
            try interpret(&message.enums[index].options, "Enum", scope)
            for value in message.enums[index].values.indices {
                try interpret(&message.enums[index].values[value].options, "EnumValue", scope)
            }
        }
        for index in message.messages.indices {
            try interpret(&message.messages[index], as: "Message")
        }
    }

    private func interpret(_ options: inout Options, _ kind: String, _ scope: String)
        throws(SchemaError)
    {
        guard !options.statements.isEmpty || !options.bytes.isEmpty,
            let type = definitions.types.messagesByName["google.protobuf.\(kind)Options"]
        else { return }
        let codec = OptionCodec(definitions: definitions, scope: scope)
        let location = options.statements.first?.location
        var unknown: [Options.Statement] = []
        for statement in options.statements {
            if let bytes = try codec.bytes(of: statement, in: type) {
                options.bytes += bytes
            } else {
                unknown.append(statement)
            }
        }
        options.statements = try codec.statements(of: options.bytes, in: type) + unknown
        guard syntax.isEdition || !options.statements.contains(where: { $0.path[0] == "features" })
        else { throw SchemaError("features need an edition", at: location) }
    }
}
