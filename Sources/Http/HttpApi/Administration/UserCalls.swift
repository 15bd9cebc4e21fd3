import Administration
import Encoding
import KafkaClient
import Security
import Syscalls

/// The users who log in by SCRAM.
enum UserCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/users") { .json(try list($0)) },
            Endpoint("POST", "/users") { .json(try add($0), status: 201) },
            Endpoint("PUT", "/users/{user}/password", query: ["name"]) {
                .json(try changePassword($0))
            },
            Endpoint("DELETE", "/users/{user}", query: ["name"]) { .json(try delete($0)) },
            Endpoint("POST", "/users/{user}/delete/preview", query: ["name"], changes: false) {
                .json(try $0.preview([.deleteUser(user($0).name)]))
            },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        .array(try call.client.users().map(\.json))
    }

    private static func add(_ call: ApiCall) throws -> JSON {
        let body = try call.object("name", "password", "mechanisms", "iterations")
        let name = try body["name"].name()
        try ApiError.failing(with: 409) { try call.client.requireNoUser(name) }
        return try setPassword(
            of: UserPasswords(name, [:]), for: UserPasswords.mechanisms, body, call)
    }

    private static func changePassword(_ call: ApiCall) throws -> JSON {
        let body = try call.object("password", "mechanisms", "iterations")
        let user = try user(call)
        return try setPassword(of: user, for: user.mechanisms, body, call)
    }

    private static func delete(_ call: ApiCall) throws -> JSON {
        let user = try user(call)
        try call.client.delete(user)
        return user.json
    }

    private static func user(_ call: ApiCall) throws -> UserPasswords {
        let name = try call.subject()
        guard let user = try call.client.users([name]).first else {
            throw ApiError(404, because: Failure(noUser: name))
        }
        return user
    }

    private static func setPassword(
        of user: UserPasswords, for usual: [SaslMechanism], _ body: BodyValue, _ call: ApiCall
    ) throws -> JSON {
        let chosen = try body["mechanisms"].given?.items().map {
            try $0.choice(of: UserPasswords.mechanisms, \.rawValue)
        }
        // Duplicate mechanisms are dropped, because hashing a password is slow.
        let mechanisms = UserPasswords.mechanisms.filter { (chosen ?? usual).contains($0) }
        guard !mechanisms.isEmpty else { throw ApiError(400, "mechanisms must not be empty") }
        let range = ScramCredential.iterationRange
        let given = try body["iterations"].given?.integer(
            from: Int64(range.lowerBound), to: Int64(range.upperBound))
        let iterations = given.map { Int($0) } ?? range.lowerBound
        try call.client.replacePasswords(
            of: user, by: body["password"].name(), for: mechanisms, iterations: iterations)
        return UserPasswords(
            user.name, Dictionary(uniqueKeysWithValues: mechanisms.map { ($0, iterations) })
        ).json
    }
}
