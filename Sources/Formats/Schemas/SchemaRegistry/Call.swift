import Configuration
import Encoding
import Security

/// A request that has found its route, with the permissions of its principal.
struct Call {
    let route: Route
    /// The subject of the request, after resolving an alias.
    let subject: Subject
    /// Whether the request copies a registry, so that no alias is resolved, no setting inherited and no text respelled.
    let isVerbatim: Bool
    private let request: RegistryRequest
    private let permissions: Registry.Permissions

    /// Throws if there is no such route, or the principal may not take it.
    init(
        _ request: RegistryRequest, _ settings: Settings,
        permissions: @escaping Registry.Permissions
    ) throws(RegistryResponse) {
        route = try request.route.get()
        isVerbatim = request.query.contains {
            $0.name == "verbatim" && $0.value.lowercased() == "true"
        }
        subject =
            route.isAboutSettings || isVerbatim
            ? route.subject : settings.resolvingAlias(route.subject)
        self.request = request
        self.permissions = permissions
        guard let operation = route.operation else { return }
        try require(operation, on: route.subject)
        if subject != route.subject { try require(operation, on: subject) }
    }

    /// Refuses a principal that lacks a permission.
    func require(_ operation: AclOperation, on subject: Subject) throws(RegistryResponse) {
        let permission = subject.permission(to: operation)
        guard permissions(permission) else { throw .forbidden(permission) }
    }

    func mayRead(_ subject: Subject) -> Bool { permissions(subject.permission(to: .describe)) }

    /// The first value of a parameter.
    subscript(name: String) -> String? { request.query.first { $0.name == name }?.value }

    func values(of name: String) -> [String] {
        request.query.filter { $0.name == name }.map(\.value)
    }

    /// Whether a parameter is `true`, in any case.
    func has(_ flag: String) -> Bool { self[flag]?.lowercased() == "true" }

    /// Whether the request sees a version; it sees a soft-deleted one only with `deleted=true`.
    func shows(_ version: Version) -> Bool { !version.isDeleted || has("deleted") }

    /// The number of the version in the path; -1 for the latest.
    func number() throws(RegistryResponse) -> Int {
        let text = route.argument ?? ""
        if text.lowercased() == "latest" { return -1 }
        guard let number = Int32(text), number > 0 || number == -1 else {
            throw RegistryResponse(
                error: 42202,
                "The specified version '\(text)' is not a valid version id. Allowed values are between [1, 2^31-1] and the string \"latest\""
            )
        }
        return Int(number)
    }

    /// Parses the body as a JSON object, after detecting its text encoding, since it may be an uploaded file.
    func body() throws(RegistryResponse) -> JSON {
        guard !request.body.isEmpty else {
            throw RegistryResponse(error: 422, "The request has no body")
        }
        guard let text = try? FileText.decode(request.body) else {
            throw RegistryResponse(error: 400, "The body is not valid text")
        }
        let json: JSON
        do {
            json = try JSON.read(Array(text.utf8))
        } catch {
            throw RegistryResponse(
                error: 400, "The body is not JSON at line \(error.line), column \(error.column)")
        }
        guard json.members != nil else {
            throw RegistryResponse(error: 400, "The body is not a JSON object")
        }
        return json
    }

    /// The part of a list that `offset` and `limit` ask for.
    func page(of count: Int, maxCount: Int = .max) -> Range<Int> {
        let start = min(max(self["offset"].flatMap { Int($0) } ?? 0, 0), count)
        let limit = self["limit"].flatMap { Int($0) } ?? 0
        return start..<start + min(limit > 0 ? limit : maxCount, maxCount, count - start)
    }

    /// The answer with a page of a list.
    func answer(listing items: [JSON]) -> RegistryResponse {
        RegistryResponse(.array(Array(items[page(of: items.count)])))
    }
}
