import Encoding

/// An edition of the specification.
enum Draft: Comparable {
    case four, six, seven, of2019, of2020

    /// The draft that a `$schema` names; nil for any other URI.
    init?(uri: String) {
        let paths: [(String, Draft)] = [
            ("draft-04", .four), ("draft-06", .six), ("draft-07", .seven),
            ("draft/2019-09", .of2019), ("draft/2020-12", .of2020),
        ]
        guard let path = paths.first(where: { uri.contains("//json-schema.org/\($0.0)/") }) else {
            return nil
        }
        self = path.1
    }

    /// Whether the draft defines a keyword that only some drafts have.
    ///
    /// A keyword that the draft does not define is ignored, like any unknown one.
    func knows(_ keyword: String) -> Bool {
        Self.spans[keyword]?.contains(self) ?? true
    }

    private static let spans: [String: ClosedRange<Draft>] = {
        let groups: [(ClosedRange<Draft>, String)] = [
            (.four ... .seven, "dependencies"),
            (.four ... .of2019, "additionalItems"),
            (.six ... .of2020, "const contains propertyNames"),
            (.seven ... .of2020, "if then else $comment"),
            (.of2019 ... .of2019, "$recursiveRef $recursiveAnchor"),
            (.of2019 ... .of2020, "$anchor $defs dependentRequired dependentSchemas"),
            (.of2019 ... .of2020, "minContains maxContains unevaluatedItems unevaluatedProperties"),
            (.of2020 ... .of2020, "$dynamicRef $dynamicAnchor prefixItems"),
        ]
        var spans: [String: ClosedRange<Draft>] = [:]
        for (span, keywords) in groups {
            for keyword in keywords.split(separator: " ") { spans[String(keyword)] = span }
        }
        return spans
    }()
}
