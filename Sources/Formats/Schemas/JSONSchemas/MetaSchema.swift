import Encoding

/// The drafts' meta-schemas, to which a schema may refer without a reference.
///
/// They are built from one table of what each keyword takes. They have the definitions of the published
/// ones under the same pointers, but no annotations.
struct MetaSchema {
    /// Names, separated by blanks, and the schema of each, in which `'` stands for a quotation mark.
    private typealias Row = (names: String, schema: String)

    private let draft: Draft

    /// The text of the meta-schema or the vocabulary at an address; nil if there is none.
    static func text(at address: String) -> String? {
        guard let draft = Draft(uri: address) else { return nil }
        let path = address.split(separator: "/").dropFirst(draft < .of2019 ? 3 : 4)
        let meta = MetaSchema(draft: draft)
        let chosen = meta.vocabularies.filter {
            path == ["schema"] || (draft >= .of2019 && path == ["meta", $0.name[...]])
        }
        guard !chosen.isEmpty else { return nil }
        let text = """
            {'$schema':'\(address)',\(meta.heading),
            '\(meta.definitionsName)':\(meta.object(meta.definitions)),
            'properties':\(meta.object(chosen.flatMap(\.rows)))}
            """
        return text.replacing("'", with: "\"")
    }

    private var heading: String {
        switch draft {
        case .four:
            "'type':'object','dependencies':{'exclusiveMaximum':['maximum'],'exclusiveMinimum':['minimum']}"
        case .six, .seven: "'type':['object','boolean']"
        case .of2019: "'type':['object','boolean'],'$recursiveAnchor':true"
        case .of2020: "'type':['object','boolean'],'$dynamicAnchor':'meta'"
        }
    }

    private var definitionsName: String { draft < .of2019 ? "definitions" : "$defs" }
    private var schema: String {
        draft < .of2019
            ? "{'$ref':'#'}"
            : draft == .of2019 ? "{'$recursiveRef':'#'}" : "{'$dynamicRef':'#meta'}"
    }
    private var schemas: String { "{'type':'array','minItems':1,'items':\(schema)}" }
    private var names: String { distinct(text, minItems: draft == .four ? 1 : 0) }
    private var anchor: String {
        let pattern = draft == .of2019 ? "[A-Za-z][-A-Za-z0-9.:_]*" : "[A-Za-z_][-A-Za-z0-9._]*"
        return "{'type':'string','pattern':'^\(pattern)$'}"
    }
    private let text = "{'type':'string'}"
    private let flag = "{'type':'boolean'}"
    private let number = "{'type':'number'}"
    private let list = "{'type':'array'}"
    private let count = "{'type':'integer','minimum':0}"
    private let type = "{'enum':['array','boolean','integer','null','number','object','string']}"

    private var definitions: [Row] {
        let counts = draft == .four ? "positiveInteger" : "nonNegativeInteger"
        return [
            ("schemaArray", schemas), ("\(counts) \(counts)Default0", count), ("simpleTypes", type),
            ("stringArray", names), (since(.of2020, "anchorString"), anchor),
            (since(.of2020, "uriString uriReferenceString"), text),
        ]
    }

    /// The keywords by the vocabulary that has them since 2019-09; `object` leaves out those that the draft does not know.
    private var vocabularies: [(name: String, rows: [Row])] {
        let isFirst = draft == .four
        let core: [Row] = [
            (
                isFirst ? "id" : "$id",
                draft < .of2019 ? text : "{'type':'string','pattern':'^[^#]*#?$'}"
            ),
            ("$schema $comment $recursiveRef $dynamicRef", text), (since(.six, "$ref"), text),
            ("$anchor $dynamicAnchor", anchor), ("$recursiveAnchor", flag),
            (since(.of2019, "$vocabulary"), map(of: flag)), ("$defs", map(of: schema)),
        ]
        let applicator: [Row] = [
            ("contains propertyNames if then else not", schema),
            ("additionalItems additionalProperties", isFirst ? either(flag, schema) : schema),
            ("items", draft == .of2020 ? schema : either(schema, schemas)),
            ("properties patternProperties dependentSchemas", map(of: schema)),
            ("prefixItems allOf anyOf oneOf", schemas),
        ]
        let validation: [Row] = [
            ("type", either(type, distinct(type, minItems: 1))), ("const", "{}"),
            ("enum", isFirst ? distinct("{}", minItems: 1) : list), ("maximum minimum", number),
            (
                "multipleOf",
                "{'type':'number','minimum':0,'exclusiveMinimum':\(isFirst ? "true" : "0")}"
            ),
            ("exclusiveMaximum exclusiveMinimum", isFirst ? flag : number),
            ("maxLength minLength maxItems minItems maxProperties minProperties", count),
            ("maxContains minContains", count), ("pattern", text), ("uniqueItems", flag),
            ("required", names), ("dependentRequired", map(of: names)),
        ]
        let annotations: [Row] = [
            ("title description", text), ("default", "{}"), (since(.six, "examples"), list),
            (since(.seven, "readOnly"), flag), (since(.of2019, "writeOnly deprecated"), flag),
        ]
        let content: [Row] = [
            (since(.seven, "contentEncoding contentMediaType"), text),
            (since(.of2019, "contentSchema"), schema),
        ]
        return [
            ("core", core), ("applicator", applicator), ("validation", validation),
            (
                draft == .of2020 ? "unevaluated" : "applicator",
                [("unevaluatedItems unevaluatedProperties", schema)]
            ),
            (draft == .of2020 ? "format-annotation" : "format", [("format", text)]),
            ("meta-data", annotations), ("content", content),
            (
                "",
                [
                    ("definitions", map(of: schema)),
                    ("dependencies", map(of: either(schema, names))),
                ]
            ),
        ]
    }

    private func object(_ rows: [Row]) -> String {
        let members: [String] = rows.flatMap { row in
            // Later drafts ignore `dependencies`, but still prescribe its form.
            row.names.split(separator: " ").filter {
                draft.knows(String($0)) || $0 == "dependencies"
            }
            .map { "'\($0)':\(row.schema)" }
        }
        return "{\(members.joined(separator: ","))}"
    }

    private func since(_ first: Draft, _ names: String) -> String { draft < first ? "" : names }
    private func either(_ one: String, _ other: String) -> String { "{'anyOf':[\(one),\(other)]}" }
    private func map(of value: String) -> String {
        "{'type':'object','additionalProperties':\(value)}"
    }
    private func distinct(_ item: String, minItems: Int) -> String {
        "{'type':'array','items':\(item),'uniqueItems':true,'minItems':\(minItems)}"
    }
}
