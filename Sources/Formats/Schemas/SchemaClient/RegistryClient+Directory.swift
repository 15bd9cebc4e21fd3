import Encoding

extension RegistryClient: SchemaDirectory {
    /// With more versions than this, one list of schemas is cheaper than a request for each.
    private static let maxSingleRequests: Int = 8

    package func subjects(having schema: RegisteredSchema) throws(RegistryError) -> [String] {
        let named = schema.subject.map { [$0] } ?? []
        guard let id = schema.id else { return named }
        let query = Self.query(["deleted": true], schema.subject.map { ("subject", $0) })
        return try optional("/schemas/ids/\(id)/versions" + query)?.items?
            .compactMap { $0["subject"]?.string } ?? named
    }

    package func history(of subject: String) throws(RegistryError) -> [RegisteredSchema] {
        let contexts = try subject.hasPrefix(":.") ? [] : optional("/contexts")?.items ?? []
        let others = contexts.compactMap(\.string).filter { $0 != "." }.map { ":\($0):\(subject)" }
        var history: [RegisteredSchema] = []
        for name in [subject] + others {
            let path = Self.path(name) + "/versions"
            let numbers = try optional(path + "?deleted=true")?.items?.compactMap(\.integer) ?? []
            var listed: [Int64?: JSON] = [:]
            if numbers.count > Self.maxSingleRequests {
                let query = Self.query(["deleted": true], ("subjectPrefix", name))
                for item in try optional("/schemas" + query)?.items ?? []
                where item["subject"]?.string == name {
                    listed[item["version"]?.integer] = item
                }
            }
            for number in numbers.sorted() {
                var json = listed[number]
                if json == nil { json = try optional("\(path)/\(number)?deleted=true") }
                guard var version = json.flatMap({ RegisteredSchema($0) }) else { continue }
                version.subject = name
                history.append(version)
            }
        }
        return history
    }

    /// Asks for the highest id of the default context, which a registry tells only together with some schema.
    package func highestID() throws(RegistryError) -> Int32? {
        guard let names = try optional("/subjects?deleted=true&subjectPrefix=&limit=1")?.items
        else { return nil }
        guard let name = names.first?.string else { return 0 }
        let path = Self.path(name) + "/versions"
        guard let number = try optional(path + "?deleted=true")?.items?.first?.integer,
            let id = try optional("\(path)/\(number)?deleted=true")?["id"]?.integer
        else { return nil }
        return try optional("/schemas/ids/\(id)?fetchMaxId=true")?["maxId"]?.integer
            .map { Int32(clamping: $0) }
    }

    /// The answer to a GET; nil if the registry lacks the thing or the route, or hides it from the user.
    private func optional(_ path: String) throws(RegistryError) -> JSON? {
        do throws(RegistryError) {
            return try connection.ask("GET", path) { Optional($0) }
        } catch {
            if case .refused(_, let status, _, _) = error, [403, 404, 422].contains(status) {
                return nil
            }
            guard error.isUnusable || error.isUnsupported else { throw error }
            return nil
        }
    }
}
