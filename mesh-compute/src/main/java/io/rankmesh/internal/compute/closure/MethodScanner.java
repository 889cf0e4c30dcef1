package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Parameter;
import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Fact.Use;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Lists the {@link Fact}s of a method. It goes through the bytecode once, and tracks where each
 * slot of the operand stack comes from. That tells {@code CACHE.put(key, value)} from {@code
 * results.put(key, RATES.get(key))}.
 */
final class MethodScanner {
  private static final String ELEMENT = "[]";
  private static final Set<Place> UNKNOWN = Set.of();

  private final String method;
  private final BiPredicate<String, String> isOwn;
  private final boolean isInitializer;
  private final boolean isConstructor;
  private final boolean isAccessor;
  private final List<Fact> facts = new ArrayList<>();
  private final List<Set<Place>> stack = new ArrayList<>();
  private final Map<Integer, Set<Place>> locals = new HashMap<>();
  private final Map<Label, List<Set<Place>>> stackAt = new HashMap<>();
  private Statement current = new Statement();
  private int statement; // the index of the current statement's first fact
  private Optional<Object> literal = Optional.empty(); // what the last instruction has pushed
  private boolean isAfterJump;

  private MethodScanner(String owner, MethodModel model, BiPredicate<String, String> isOwn) {
    boolean isStatic = model.flags().has(AccessFlag.STATIC);
    this.method = key(owner, signature(model), isStatic);
    this.isOwn = isOwn;
    this.isConstructor = model.methodName().equalsString("<init>");
    this.isAccessor = isStatic && model.methodTypeSymbol().parameterCount() == 0;
    this.isInitializer = model.methodName().equalsString("<clinit>");
    int slot = 0;
    List<Integer> sizes = sizes(model.methodTypeSymbol(), !isStatic);
    for (int index = 0; index < sizes.size(); index++) {
      locals.put(slot, Set.of(new Parameter(method, index)));
      slot += sizes.get(index);
    }
  }

  /**
   * @param isOwn whether the method with an owner and a signature is scanned too
   */
  static List<Fact> scan(String owner, MethodModel model, BiPredicate<String, String> isOwn) {
    MethodScanner scanner = new MethodScanner(owner, model, isOwn);
    model.code().ifPresent(code -> code.forEach(scanner::accept));
    return List.copyOf(scanner.facts);
  }

  static String signature(MethodModel model) {
    return model.methodName().stringValue() + model.methodType().stringValue();
  }

  static String nameOf(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }

  private static String nameOf(ClassDesc type) {
    return type.packageName() + (type.packageName().isEmpty() ? "" : ".") + type.displayName();
  }

  /** Instance methods with one signature share their parameters, as one may override another. */
  private static String key(String owner, String signature, boolean isStatic) {
    return isStatic ? owner + "." + signature : signature;
  }

  private void accept(CodeElement element) {
    if (element instanceof LabelTarget target) {
      join(stackAt.getOrDefault(target.label(), List.of()));
    } else if (element instanceof Instruction instruction) {
      execute(instruction);
      if (stack.isEmpty()) {
        facts.addAll(current.end(hasResult(instruction)));
        current = new Statement();
      }
      isAfterJump = instruction.opcode() == Opcode.GOTO;
      literal =
          instruction instanceof ConstantInstruction constant
              ? Optional.of(constant.opcode() == Opcode.ACONST_NULL ? 0 : constant.constantValue())
              : Optional.empty();
      // A static block often computes a value in several statements.
      boolean mayEnd =
          isInitializer
              ? instruction.opcode() == Opcode.PUTSTATIC
              : !(instruction instanceof BranchInstruction);
      if (mayEnd && stack.isEmpty()) {
        statement = facts.size();
      }
    }
  }

  private static boolean hasResult(Instruction last) {
    return switch (last) {
      case FieldInstruction _, ArrayStoreInstruction _, InvokeInstruction _ -> false;
      default -> last.opcode() != Opcode.POP && last.opcode() != Opcode.POP2;
    };
  }

  private void join(List<Set<Place>> other) {
    if (isAfterJump) {
      stack.clear();
      stack.addAll(other);
    } else if (!other.isEmpty() && other.size() == stack.size()) {
      Set<Place> either = new HashSet<>(stack.removeLast());
      either.addAll(other.getLast());
      stack.add(either);
      literal = Optional.empty();
    }
  }

  private void execute(Instruction instruction) {
    switch (instruction) {
      case FieldInstruction access -> access(access);
      case InvokeInstruction call -> call(call);
      case InvokeDynamicInstruction call -> link(call);
      case LoadInstruction load ->
          push(load.typeKind().slotSize(), locals.getOrDefault(load.slot(), UNKNOWN));
      case StoreInstruction store ->
          locals.put(store.slot(), handOn(pop(store.typeKind().slotSize())));
      case ConstantInstruction constant ->
          push(
              constant.typeKind().slotSize(),
              constant.constantValue() instanceof String text
                  ? Set.of(new Fact.Text(text))
                  : UNKNOWN);
      case ArrayLoadInstruction load -> push(load.typeKind().slotSize(), pop(2));
      case ArrayStoreInstruction store ->
          change(pop(2 + store.typeKind().slotSize()), current.updates(ELEMENT));
      case NewObjectInstruction created -> {
        facts.add(new Fact.Instance(nameOf(created.className())));
        push(1, UNKNOWN);
      }
      case NewMultiArrayInstruction array -> replace(array.dimensions(), 1);
      case ConvertInstruction cast -> replace(cast.fromType().slotSize(), cast.toType().slotSize());
      case OperatorInstruction operator -> operate(operator);
      case ReturnInstruction exit -> {
        Set<Place> result = pop(exit.typeKind().slotSize());
        flow(isAccessor ? handOn(result) : result, new Parameter(method, -1));
      }
      case BranchInstruction branch -> {
        String name = branch.opcode().name();
        pop(name.startsWith("IF_") ? 2 : name.startsWith("IF") ? 1 : 0);
        stackAt.put(branch.target(), List.copyOf(stack));
      }
      default -> shuffle(instruction.opcode());
    }
  }

  private void shuffle(Opcode opcode) {
    switch (opcode) {
      case POP, TABLESWITCH, LOOKUPSWITCH, ATHROW -> pop(1);
      case MONITORENTER, MONITOREXIT -> handOn(pop(1));
      case POP2 -> pop(2);
      case NEWARRAY, ANEWARRAY, INSTANCEOF -> replace(1, 1);
      case DUP -> duplicate(1, 0);
      case DUP_X1 -> duplicate(1, 1);
      case DUP_X2 -> duplicate(1, 2);
      case DUP2 -> {
        current.read(ELEMENT); // as in array[index] += value
        duplicate(2, 0);
      }
      case DUP2_X1 -> duplicate(2, 1);
      case DUP2_X2 -> duplicate(2, 2);
      case SWAP -> {
        duplicate(1, 1);
        pop(1);
      }
      default -> {}
    }
  }

  private void operate(OperatorInstruction operator) {
    int size = operator.typeKind().slotSize();
    switch (operator.opcode()) {
      case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> replace(size, size);
      case LSHL, LSHR, LUSHR -> replace(3, 2);
      case LCMP, DCMPL, DCMPG -> replace(4, 1);
      default -> replace(2 * size, size);
    }
  }

  private void access(FieldInstruction access) {
    int size = size(access.typeSymbol());
    Static field = new Static(nameOf(access.owner()), access.name().stringValue());
    switch (access.opcode()) {
      case GETSTATIC -> {
        facts.add(new Fact.Read(field));
        current.read(field.toString());
        push(size, Set.of(field));
      }
      case PUTSTATIC -> {
        pop(size);
        current.change(Set.of(field));
        List<Fact> source = List.copyOf(facts.subList(statement, facts.size()));
        facts.add(new Fact.Write(field, source, literal, current.updates(field.toString())));
      }
      case GETFIELD -> {
        current.read(field.name());
        push(size, withPart(pop(1), field));
      }
      default -> {
        Set<Place> object = pop(1 + size);
        // A constructor that sets its own fields modifies no existing object.
        if (!isConstructor || !object.equals(Set.of(new Parameter(method, 0)))) {
          change(withPart(object, field), current.updates(field.name()));
        }
      }
    }
  }

  private static Set<Place> withPart(Set<Place> object, Static field) {
    Set<Place> places = new HashSet<>(object);
    places.add(new Fact.Part(field.owner(), field.name()));
    return places;
  }

  private void call(InvokeInstruction call) {
    String owner = nameOf(call.owner());
    String name = call.name().stringValue();
    String signature = name + call.type().stringValue();
    boolean isStatic = call.opcode() == Opcode.INVOKESTATIC;
    boolean isVirtual = !isStatic && call.opcode() != Opcode.INVOKESPECIAL;
    facts.add(new Fact.Call(owner, signature, isVirtual, false));
    List<Set<Place>> arguments = popArguments(call.typeSymbol(), !isStatic);
    String callee = key(owner, signature, isStatic);
    pass(arguments, callee);
    if (isOwn.test(owner, signature)) {
      arguments.forEach(current::handOn);
    }
    Callee known = new Callee(owner, name, isStatic);
    if (known.logs()) {
      current.handOnAll();
    } else if (known.formats()) {
      push(1, current.handOnAll());
      return;
    }
    push(
        size(call.typeSymbol().returnType()),
        owner.startsWith("java.") ? callJdk(known, arguments) : Set.of(new Parameter(callee, -1)));
  }

  /** Records what a method of the JDK does with its arguments, and returns its result. */
  private Set<Place> callJdk(Callee callee, List<Set<Place>> arguments) {
    Optional<Use> lookup = callee.lookup();
    if (lookup.isPresent()) {
      if (arguments.isEmpty()) {
        return Set.of(lookup.get());
      }
      flow(arguments.getFirst(), lookup.get());
    }
    if (arguments.size() == 2 && callee.name().equals("forEach")) {
      arguments.getLast().forEach(element -> flow(arguments.getFirst(), element));
    }
    boolean isReset = callee.isOfAtomic() && literal.filter(Fact.Write::isZero).isPresent();
    callee
        .modifiedArgument(arguments.size())
        .ifPresent(index -> change(arguments.get(index), isReset || callee.isUpdate()));
    if (callee.returnsPart()) {
      Set<Place> whole = arguments.getFirst();
      for (Place place : whole) {
        if (place instanceof Use all) {
          arguments.stream().skip(1).limit(1).forEach(key -> flow(key, all));
          return UNKNOWN;
        }
      }
      return whole;
    }
    return UNKNOWN;
  }

  /** A lambda stands for its last parameter, to which {@code forEach} passes the elements. */
  private void link(InvokeDynamicInstruction call) {
    Set<Place> lambda = UNKNOWN;
    List<Set<Place>> captured = popArguments(call.typeSymbol(), false);
    if (call.name().equalsString("makeConcatWithConstants")) {
      push(1, current.handOnAll());
      return;
    }
    for (ConstantDesc argument : call.bootstrapArgs()) {
      if (argument instanceof DirectMethodHandleDesc target
          && target.lookupDescriptor().startsWith("(")) {
        String owner = nameOf(target.owner());
        String signature = target.methodName() + target.lookupDescriptor();
        boolean isStatic = target.kind().name().endsWith("STATIC");
        var body = new Fact.Call(owner, signature, target.kind().name().endsWith("VIRTUAL"), true);
        facts.add(body);
        if (Fact.isOfFunction(nameOf(call.typeSymbol().returnType()))) {
          facts.add(new Fact.Function(body));
        }
        if (target.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
          facts.add(new Fact.Instance(owner));
        } else if (owner.startsWith("java.util.") && !captured.isEmpty()) {
          callJdk(new Callee(owner, target.methodName(), isStatic), captured);
        } else {
          String callee = key(owner, signature, isStatic);
          pass(captured, callee);
          flow(Set.of(new Parameter(callee, -1)), Use.OBSERVE);
          lambda = Set.of(new Parameter(callee, target.invocationType().parameterCount() - 1));
        }
      }
    }
    push(size(call.typeSymbol().returnType()), lambda);
  }

  private void pass(List<Set<Place>> arguments, String callee) {
    for (int index = 0; index < arguments.size(); index++) {
      flow(arguments.get(index), new Parameter(callee, index));
    }
  }

  private void change(Set<Place> places, boolean isUpdate) {
    current.change(places);
    flow(places, Use.CHANGE);
    if (!isUpdate) {
      flow(places, Use.SET);
    }
  }

  private Set<Place> handOn(Set<Place> places) {
    current.handOn(places);
    return places;
  }

  private void flow(Set<Place> from, Place to) {
    from.forEach(place -> facts.add(new Fact.Flow(place, to)));
  }

  private List<Set<Place>> popArguments(MethodTypeDesc type, boolean hasReceiver) {
    List<Set<Place>> arguments = new ArrayList<>();
    sizes(type, hasReceiver).reversed().forEach(size -> arguments.addFirst(pop(size)));
    return arguments;
  }

  private static List<Integer> sizes(MethodTypeDesc type, boolean hasReceiver) {
    List<Integer> sizes = new ArrayList<>(hasReceiver ? List.of(1) : List.of());
    type.parameterList().forEach(parameter -> sizes.add(size(parameter)));
    return sizes;
  }

  private static int size(ClassDesc type) {
    return TypeKind.from(type).slotSize();
  }

  /** Returns the deepest of the slots. An exception handler pops one that nothing has pushed. */
  private Set<Place> pop(int slots) {
    Set<Place> deepest = UNKNOWN;
    for (int i = 0; i < slots; i++) {
      deepest = stack.isEmpty() ? UNKNOWN : stack.removeLast();
    }
    return deepest;
  }

  private void push(int slots, Set<Place> value) {
    stack.addAll(Collections.nCopies(slots, value));
    if (slots > 0) {
      current.touch(value);
    }
  }

  private void replace(int popped, int pushed) {
    pop(popped);
    push(pushed, UNKNOWN);
  }

  private void duplicate(int slots, int skipped) {
    int top = stack.size();
    if (top >= slots + skipped) {
      stack.addAll(top - slots - skipped, List.copyOf(stack.subList(top - slots, top)));
    }
  }
}
