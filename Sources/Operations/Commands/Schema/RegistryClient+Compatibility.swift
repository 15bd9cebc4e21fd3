package import SchemaClient
import SchemaCore
package import SchemaFormats
import Syscalls

extension RegistryClient {
    /// Throws if the registry would refuse a schema as the next version of a subject.
    package func requireCompatible(
        _ schema: RegisteredSchema, with subject: String, normalize: Bool = false
    ) throws {
        var reasons: [String] = []
        do throws(RegistryError) {
            reasons = try incompatibilities(
                of: schema, with: subject, version: nil, normalize: normalize)
        } catch {
            guard error.isMissing else { throw error }
        }
        try Self.requireNone(reasons)
    }

    /// Throws if a registry that also had the `planned` versions of some subjects would refuse a schema at this level.
    ///
    /// `earlier` has the numbers of the versions before it. It passes if one of the schemas refers to a version that
    /// is not known yet, or is in a language that only the registry knows.
    package func requireCompatible(
        _ new: RegisteredSchema, with subject: String, after earlier: [Int],
        at level: CompatibilityLevel, planned: [String: [Int: RegisteredSchema]]
    ) throws {
        let fetch: ReferenceResolver.Fetch = { subject, number throws(RegistryError) in
            if let schema = planned[subject]?[number] { return schema }
            return try self.schema(of: subject, version: number, deleted: true)
        }
        var resolver: ReferenceResolver = ReferenceResolver(fetch: fetch)
        let versions: [(name: String, schema: RegisteredSchema)] =
            try level.compared(of: earlier).map { ("version \($0)", try fetch(subject, $0)) }
        var parsed: [(name: String, schema: any Schema)] = []
        for (name, schema) in [("the new version", new)] + versions {
            guard let type = SchemaType(rawValue: schema.type),
                let sources = try? resolver.sources(for: schema.references, of: subject)
            else { return }
            let file: SchemaFile = SchemaFile(name: name, text: schema.text)
            parsed.append((name, try file.parsed(as: type, references: sources, isNew: false)))
        }
        try Self.requireNone(level.incompatibilities(of: parsed[0], after: Array(parsed[1...])))
    }

    private static func requireNone(_ reasons: [String]) throws {
        guard !reasons.isEmpty else { return }
        throw Failure("the schema is not compatible: \(reasons.joined(separator: "; "))")
    }
}
