import Security
import Testing

struct JaasEntryTests {
    @Test(arguments: [
        #"org.x.Plain required username="admin" password="secret" user_admin="secret";"#,
        "org.x.Plain REQUIRED\n  username=admin // who\n  password='secret'\n  user_admin=\"secret\" ;\n",
        #"org.x.Plain sufficient /* two */ password="s\145cret" username="ad\min" user_admin="secret";"#,
    ])
    func `an entry is a module, a flag and options`(text: String) throws {
        let entry = try JaasEntry(text)
        #expect(entry.module == "org.x.Plain")
        #expect(
            entry.options == ["username": "admin", "password": "secret", "user_admin": "secret"])
    }

    @Test(arguments: [
        "", ";", "org.x.Plain", "org.x.Plain;", "org.x.Plain maybe;", "org.x.Plain required",
        "org.x.Plain required a;", "org.x.Plain required a=;", "org.x.Plain required a=\"b",
        "org.x.Plain required a=\"b\nc\";", "org.x.Plain required a=b@c;",
        "org.x.Plain required a=b",
        "org.x.Plain required; org.x.Plain required;", "org.x.Plain required /* a;",
        "x required a=\"\\",
        "KafkaServer { org.x.Plain required; };",
    ])
    func `any other text is refused`(text: String) {
        #expect(throws: JaasError.self) { try JaasEntry(text) }
    }

    @Test(arguments: ["'m n' required 'user_a@b'=c;", "m required a='\"\u{301}\\r\\n';"])
    func `names and values that need quotes get them`(text: String) throws {
        let entry = try JaasEntry(text)
        #expect(try JaasEntry(entry.text) == entry)
    }

    @Test(arguments: ["secret", #"a"b\c"#, "a\nb", "ä'; // $x", ""])
    func `an entry is read as it was written`(password: String) throws {
        let file = try JaasFile("A { m required; };")
        let empty = try #require(file.sections["A"]?.first)
        #expect(empty.text == "m required;")
        let quoted = password.flatMap { character -> [Character] in
            character == "\n"
                ? ["\\", "n"] : "\\\"".contains(character) ? ["\\", character] : [character]
        }
        let entry = try JaasEntry("m required a=\"\(String(quoted))\";")
        #expect(entry.options == ["a": password])
        #expect(try JaasEntry(entry.text) == entry)
    }

    @Test func `a file has sections of entries`() throws {
        let file = try JaasFile(
            """
            // Brokers
            KafkaServer {
               org.x.Plain required
               username="admin";
               org.x.Scram required;
            };
            outside.KafkaServer { org.x.Scram required; };
            """)
        #expect(file.sections["KafkaServer"]?.map(\.module) == ["org.x.Plain", "org.x.Scram"])
        #expect(file.sections["KafkaServer"]?.map(\.line) == [3, 5])
        #expect(file.sections["outside.KafkaServer"]?.count == 1)
    }

    @Test(arguments: ["A", "A {", "A { m required; }", "A { m required }; ", "{ m required; };"])
    func `an incomplete file is refused, with the line`(text: String) {
        #expect(throws: JaasError.self) { try JaasFile("\n" + text) }
        do throws(JaasError) {
            _ = try JaasFile("\n" + text)
        } catch {
            #expect(error.reason.hasPrefix("line 2: "))
        }
    }
}
