import DistCheck

extension Lock {
  @ModelsBuilder static var models: Models { Model("two", Lock<2>()) }
}
