package import Configuration

extension AdminConfiguration {
    /// Whether a mask finds its field by a name that schemas give, so that another schema could lift it.
    package var masksRelyOnSchemas: Bool {
        masks.contains { $0.path.count > 1 && $0.path[0] != "headers" }
    }
}
