import Security
import Testing

@Suite struct KerberosRulesTests {
    private static let samples: [(String, String, String?)] = [
        ("DEFAULT", "alice@HOME", "alice"),
        ("DEFAULT", "kafka/host@HOME", "kafka"),
        ("DEFAULT", "alice@OTHER", nil),
        ("DEFAULT", "alice@home", nil),
        ("DEFAULT", "a/b/c@HOME", nil),
        ("DEFAULT", #"alice\@OTHER@HOME"#, nil),
        ("RULE:[2:$2]", #"a\/admin@HOME"#, nil),
        ("RULE:[1:$1]", "alice@OTHER", "alice"),
        ("RULE:[1:$1]", "alice/host@HOME", nil),
        ("RULE:[2:x$2.$1-$0]", "a/b@C", "xb.a-C"),
        ("RULE:[1:$1](ali)", "alice@HOME", nil),
        ("RULE:[1:$1]()", "alice@HOME", nil),
        ("RULE:[1:$1]s/a/o/", "banana@HOME", "bonana"),
        ("RULE:[1:$1]s/a/o/g/U", "banana@HOME", "BONONO"),
        ("RULE:[1:$1]s/x/o/L", "Banana@HOME", "banana"),
        ("RULE:[1:$1@$0](.*@OTHER)s/(.*)@.*/x-$1/,DEFAULT", "bob@OTHER", "x-bob"),
        ("RULE:[1:$1@$0](.*@OTHER)s/(.*)@.*/x-$1/,DEFAULT", "bob@HOME", "bob"),
        ("RULE:[1:$1@$0],DEFAULT", "bob@HOME", nil),
    ]

    @Test(arguments: samples)
    func `the first rule that applies gives the name`(
        rules: String, principal: String, name: String?
    ) throws {
        let rules = try KerberosRules(rules.split(separator: ",").map(String.init))
        #expect((try? rules.shortName(of: principal, defaultRealm: "HOME")) == name)
    }

    @Test(arguments: [
        "", "default", "RULE:[:$1]", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1]([)",
        "RULE:[1:$1]s/(/a/", "RULE:[1:$1]s/a/b", "RULE:[1:$1]/LU",
    ])
    func `a malformed rule is refused`(rule: String) {
        #expect(throws: KerberosError.self) { try KerberosRules([rule]) }
    }
}
