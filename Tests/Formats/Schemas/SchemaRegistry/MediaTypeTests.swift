import SchemaRegistry
import Testing

@Suite struct MediaTypeTests {
    private static let cases: [(headers: [String], type: String?)] = [
        ([], RegistryResponse.type), ([""], RegistryResponse.type),
        (["*/*"], RegistryResponse.type),
        (["text/html, image/gif, *; q=.2"], RegistryResponse.type),
        (["application/*"], RegistryResponse.type),
        (["application/json, " + RegistryResponse.type], RegistryResponse.type),
        (["Application/JSON; charset=utf-8"], "application/json"),
        (["text/html", "application/json"], "application/json"),
        (["*/*;q=0.1, application/json;q=0.5"], "application/json"),
        (["*/*, \(RegistryResponse.type);q=0"], "application/vnd.schemaregistry+json"),
        (["text/*"], nil), (["application/json;q=0"], nil), ([";"], nil),
    ]

    @Test(arguments: cases)
    func `the answer has the type that the client likes best`(headers: [String], type: String?) {
        #expect(MediaType.chosen(by: [("host", "a")] + headers.map { ("accept", $0) }) == type)
    }
}
