import Testing

@testable import CloudCredentials

@Suite struct XmlTextTests {
    @Test func `elements are found and their entities decoded`() {
        let text = XmlText(
            "<?xml?><L a=\"b\"><C><Key>a&amp;b&#x20;&#43;&lt;é&odd;</Key></C><C><Key/><Size>2</Size></C></L>"
        )
        #expect(text["Key"] == "a&b +<é&odd;")
        #expect(text.elements("C").map { $0["Size"] } == [nil, "2"])
        #expect(text["Other"] == nil)
    }

    @Test(arguments: ["", "<", "<Key>", "<Key", "</Key><Key>", "Key"])
    func `text without whole elements has none`(text: String) {
        #expect(XmlText(text)["Key"] == nil)
    }
}
