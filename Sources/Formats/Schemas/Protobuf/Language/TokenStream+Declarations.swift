import SchemaCore

/// The declarations that have no messages in them, each after its keyword.
extension TokenStream {
    mutating func type(of field: inout Field) throws(SchemaError) {
        guard token.kind == .word || token.text == "." else { throw expected("a field's type") }
        let name = try dottedName()
        if let scalar = FieldType(word: name) {
            field.type = scalar
        } else {
            field.typeName = TypeName(text: name)
        }
    }

    /// Reads `name = 1 [options]`.
    mutating func nameAndNumber(of field: inout Field) throws(SchemaError) {
        field.name = try word()
        try expect("=")
        field.number = try integer(in: Field.numbers)
        field.options = try bracketedOptions()
        field.defaultValue = field.options.take("default")
        guard let value = field.options.take("json_name") else { return }
        guard case .string(let name) = value else {
            throw SchemaError("json_name must be a string", at: field.location)
        }
        field.jsonName = String(utf8: name)
    }

    /// Reads `1, 5 to 9, 100 to max`.
    mutating func ranges(_ numbers: ClosedRange<Int>) throws(SchemaError) -> [NumberRange] {
        var ranges: [NumberRange] = []
        repeat { ranges.append(try range(numbers)) } while try take(",")
        return ranges
    }

    private mutating func range(_ numbers: ClosedRange<Int>) throws(SchemaError) -> NumberRange {
        let start = location
        let first = try integer(in: numbers)
        var last = first
        if try take("to") { last = try take("max") ? numbers.upperBound : integer(in: numbers) }
        return NumberRange(first: first, last: last, location: start)
    }

    mutating func reserved(
        _ numbers: ClosedRange<Int>, _ syntax: Syntax, into reserved: inout Reserved
    ) throws(SchemaError) {
        // Unlike protoc, Karapace writes names behind numbers in one statement.
        repeat {
            if token.kind == .word || token.kind == .string {
                reserved.names.append(try syntax.isEdition ? word() : String(utf8: string()))
            } else {
                reserved.ranges.append(try range(numbers))
            }
        } while try take(",")
        try expect(";")
    }

    mutating func enumeration(in syntax: Syntax) throws(SchemaError) -> Enumeration {
        let start = location
        var result = Enumeration(name: try word(), location: start)
        try expect("{")
        while try !take("}") {
            if token.text == "option", peek() != "=" {
                try option(into: &result.options)
            } else if token.text == "reserved", peek() != "=" {
                try expect("reserved")
                try reserved(Enumeration.numbers, syntax, into: &result.reserved)
            } else if try !take(";") {
                let start = location
                let name = try word()
                try expect("=")
                let number = try integer(in: Enumeration.numbers)
                let options = try bracketedOptions()
                result.values.append(
                    .init(name: name, location: start, number: number, options: options))
                try expect(";")
            }
        }
        return result
    }

    mutating func service() throws(SchemaError) -> Service {
        let start = location
        var service = Service(name: try word(), location: start)
        try expect("{")
        while try !take("}") {
            if token.text == "option" {
                try option(into: &service.options)
            } else if try !take(";") {
                service.methods.append(try method())
            }
        }
        return service
    }

    private mutating func method() throws(SchemaError) -> Service.Method {
        try expect("rpc")
        let start = location
        var method = Service.Method(name: try word(), location: start)
        for isResponse in [false, true] {
            if isResponse { try expect("returns") }
            try expect("(")
            let isStream = try take("stream")
            method.messages.append((TypeName(text: try dottedName()), isStream))
            try expect(")")
        }
        guard try take("{") else {
            try expect(";")
            return method
        }
        while try !take("}") {
            if try !take(";") { try option(into: &method.options) }
        }
        return method
    }
}
