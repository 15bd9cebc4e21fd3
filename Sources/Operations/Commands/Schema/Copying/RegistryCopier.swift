import Encoding
import SchemaClient
import Security
import Syscalls

/// The requests that read a whole registry, and that carry out the steps of an import.
///
/// They are those of Confluent's API. Other registries ignore Strom's parameters `verbatim` and `configuredOnly`.
struct RegistryCopier {
    typealias Version = RegistryContents.Version

    let connection: any RegistryTransport

    /// A list with fewer items is whole; Confluent's shortest page has this many.
    private static let minPageCount = 1000

    /// Reads the registry, with the settings of `scopes` besides those that it can list.
    func contents(with scopes: [String] = []) throws -> RegistryContents {
        var contents = RegistryContents()
        let subjects = try list("/subjects?deleted=true").compactMap(\.string).distinctNames
        var names = scopes + subjects + [""]
        names += try list("/subjects?configuredOnly=true").compactMap(\.string)
        if let contexts = try optional({ try list("/contexts?limit=-1") }) {
            names += contexts.compactMap(\.string).map { RegistryContents.name(of: ":\($0):") }
            names.append(RegistryContents.global)
            names += try aliases()
        }
        for name in names.distinctNames {
            let config = try optional { try ask("GET", Self.path("config", name)) }
            let mode = try optional { try ask("GET", Self.path("mode", name)) }
            contents[scope: name] = .init(
                config: config?.tidied?.members ?? [], mode: mode?["mode"]?.string)
        }
        for subject in subjects {
            let isAlias = contents[scope: subject].config.contains { $0.0 == "alias" }
            contents.versions += try versions(of: subject, isAlias: isAlias)
        }
        var contexts: Set<ExactName> = []
        for version in contents.versions
        where contexts.insert(ExactName(version.id.context)).inserted {
            let path =
                "/schemas/ids/\(version.id.number)?fetchMaxId=true&subject=\(version.key.subject.percentEncoded)"
            contents[scope: version.id.context].maxID = try optional { try ask("GET", path) }?[
                "maxId"]?.wholeNumber
        }
        return contents
    }

    /// Whether the registry takes the schema of `version` for that of `holder`, which it has.
    func takes(_ version: Version, for holder: Version) throws -> Bool {
        do {
            let path = Self.path("subjects", holder.key.subject) + "&deleted=true"
            return try ask("POST", path, version.definition)["id"]?.wholeNumber == holder.id.number
        } catch let error as RegistryError where error.isMissing || error.code == 42201 {
            return false
        }
    }

    /// Why the registry cannot parse a version that it has; nil if it can.
    func problem(with version: Version) throws -> String? {
        // A text that is stored as it is sent would be found without parsing.
        let respelled: [(String, JSON)] = version.definition.map {
            ($0, $0 == "schema" ? .string(($1.string ?? "") + " ") : $1)
        }
        do {
            _ = try optional {
                try ask("POST", Self.path("subjects", version.key.subject), respelled)
            }
            return nil
        } catch RegistryError.refused(_, _, 42201, let message) {
            return message
        }
    }

    /// - Returns: the GUID that the registry has given to an added version.
    func perform(_ step: ImportPlan.Step) throws -> String? {
        switch step {
        case .add(let version):
            let answer = try ask(
                "POST", Self.path("subjects", version.key.subject, "/versions"), version.request)
            guard answer["id"]?.wholeNumber == version.id.number,
                answer["version"]?.wholeNumber ?? version.key.number == version.key.number
            else {
                throw Failure("the registry has not kept the id or the number of \(version.key)")
            }
            return answer["guid"]?.string
        case .delete(let key, let isPermanent):
            let path = Self.path("subjects", key.subject, "/versions/\(key.number)")
            try ask("DELETE", path + (isPermanent ? "&permanent=true" : ""))
        case .configure(let scope, let members):
            let body = members.map { ($0.0 == "compatibilityLevel" ? "compatibility" : $0.0, $0.1) }
            if let warning = try ask("PUT", Self.path("config", scope), body)["warning"]?.string {
                Notice.print(warning)
            }
        case .setMode(let scope, let mode?):
            try ask("PUT", Self.path("mode", scope) + "&force=true", [("mode", .string(mode))])
        case .setMode(let scope, nil):
            // Older registries cannot delete their outermost mode.
            if try optional({ try ask("DELETE", Self.path("mode", scope)) }) == nil, scope.isEmpty {
                return try perform(.setMode(scope, "READWRITE"))
            }
        }
        return nil
    }

    private func versions(of subject: String, isAlias: Bool) throws -> [Version] {
        let path = Self.path("subjects", subject, "/versions")
        let all = try optional { try list(path + "&deleted=true") } ?? []
        let live = Set(try optional { try list(path) }?.compactMap(\.wholeNumber) ?? [])
        var versions: [Version] = []
        for number in all.compactMap(\.wholeNumber).sorted() {
            let answer = try ask(
                "GET", Self.path("subjects", subject, "/versions/\(number)") + "&deleted=true")
            guard !isAlias || answer["subject"]?.string == subject else {
                Notice.print(
                    "\(subject) is an alias, so the registry does not show its own versions")
                return []
            }
            do throws(Failure) {
                versions.append(try Version(answer, of: subject))
            } catch {
                throw RegistryError.malformed(
                    address: connection.url,
                    reason: "version \(number) of \(subject): \(error.sentence)")
            }
            versions[versions.count - 1].isDeleted = !live.contains(number)
        }
        return versions
    }

    /// The aliases in Confluent's registry, which lists them only beside the schemas of their targets.
    private func aliases() throws -> [String] {
        let path = "/schemas?aliases=true&latestOnly=true&subjectPrefix=:*:"
        do {
            return try optional { try list(path) }?.flatMap { $0["aliases"]?.items ?? [] }
                .compactMap(\.string) ?? []
        } catch let error as RegistryError where error.code == 42209 {
            // Strom finds the list too large, and has named its aliases already.
            return []
        }
    }

    /// All pages of a list; a registry that ignores `offset` repeats the first one.
    private func list(_ path: String) throws -> [JSON] {
        var items: [JSON] = []
        while true {
            let page = try connection.ask("GET", path + "&offset=\(items.count)") { $0.items }
            guard page.first != items.first else { return items }
            items += page
            guard page.count >= Self.minPageCount else { return items }
        }
    }

    /// Returns nil if the registry has no such thing, or no such route.
    private func optional<Answer>(_ request: () throws -> Answer) throws -> Answer? {
        do {
            return try request()
        } catch let error as RegistryError where error.isMissing || error.isUnsupported {
            return nil
        }
    }

    @discardableResult private func ask(
        _ method: String, _ path: String, _ body: [(String, JSON)]? = nil
    ) throws -> JSON {
        try connection.ask(method, path, body: body.map(JSON.object)) { $0 }
    }

    private static func path(_ kind: String, _ name: String, _ rest: String = "") -> String {
        "/\(kind)\(name.isEmpty ? "" : "/")\(name.percentEncoded)\(rest)?verbatim=true"
    }
}
