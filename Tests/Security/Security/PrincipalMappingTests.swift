import Security
import Testing

/// The cases are those that Kafka's rules are known by (KIP-371).
@Suite struct PrincipalMappingTests {
    private let rules = [
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L",
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L",
        "RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U",
        "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U", "DEFAULT",
    ].joined(separator: ", ")

    @Test(arguments: [
        ("CN=Duke,OU=ServiceUsers,O=Org,C=US", "duke"),
        ("CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US", "duke@sme"),
        ("cn=duke,ou=sme,dc=mycp,dc=com", "DUKE@SME"),
        ("cN=duke,OU=JavaSoft,O=Sun Microsystems", "DUKE"),
        ("OU=JavaSoft,O=Sun Microsystems,C=US", "OU=JavaSoft,O=Sun Microsystems,C=US"),
    ])
    func `the first rule that applies gives the name`(name: String, expected: String) throws {
        #expect(try PrincipalMapping(rules).name(for: name) == expected)
    }

    @Test func `a name to which no rule applies gets none`() throws {
        #expect(try PrincipalMapping("RULE:^CN=(\\w+)$/$1/").name(for: "OU=a") == nil)
        #expect(try PrincipalMapping("").name(for: "OU=a") == nil)
    }

    @Test func `escaped commas and slashes are part of a rule`() throws {
        let mapping = try PrincipalMapping("RULE:^CN=((\\\\, *|\\w)+)(,.*|$)/$1/,DEFAULT")
        #expect(mapping.name(for: "CN=Tkac\\, Adam,OU=ITZ,DC=geodis") == "Tkac\\, Adam")
        let slashes = try PrincipalMapping("  RULE:a\\/(b)/$1\\/$2$0/U ,, DEFAULT")
        #expect(slashes.name(for: "a/b") == "B/$2A/B")
    }

    @Test(arguments: [
        "default", "DEFAUL", "DEFAULT/L", "RULE:CN=(.*?),OU=ServiceUsers.*/$1",
        "rule:^CN=(.*?),OU=ServiceUsers.*$/$1/", "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L/U",
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/LU", "RULE:(/$1/", "RULE:(?=a)/$1/",
    ])
    func `a rule that cannot be read is refused`(rule: String) {
        #expect(throws: PrincipalMapping.InvalidRule.self) { try PrincipalMapping(rule) }
    }
}
